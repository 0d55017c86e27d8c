internal import CRI
internal import HTTP2
internal import Host
internal import Kubelet
internal import Logging
internal import PodEnvironment

/// Finds, pulls, lists and removes the node's images.
actor ImageManager {
  private let client: CRIClient
  private let settings: ContainerRuntime.Settings
  private let logger: Logger
  private let report: @Sendable ([RuntimeImage]) -> Void
  private let pulls: PullQueue
  private var collector: ImageCollector
  /// Saves a call when a container is created. The content of an ID never changes.
  private var byID: [String: CRIImage] = [:]
  private var reported: [RuntimeImage]?
  private(set) var isCollecting = false
  private let collections = ConcurrencyLimit(1)

  init(
    client: CRIClient, settings: ContainerRuntime.Settings, logger: Logger,
    report: @escaping @Sendable ([RuntimeImage]) -> Void
  ) {
    self.client = client
    self.settings = settings
    self.logger = logger
    self.report = report
    pulls = PullQueue(maxParallel: settings.maxParallelImagePulls)
    collector = ImageCollector(minimumAge: settings.imageMinimumGCAge)
  }

  private var now: Duration { .nanoseconds(Clocks.monotonicNanoseconds()) }

  func find(_ name: String) async throws -> RuntimeImage? {
    try await inspect(Self.reference(name)).map(RuntimeImage.init)
  }

  func image(id: String) async throws -> CRIImage {
    if let known = byID[id] { return known }
    guard let image = try await inspect(id) else {
      throw RuntimeFailure("image \(id) is no longer on the node")
    }
    return image
  }

  /// Tries the credentials in their order. Without any, the pull is anonymous.
  func pull(_ name: String, credentials: [RegistryCredential], sandbox: CRISandboxConfig) async throws
    -> RuntimeImage
  {
    // Such an image was imported, and no registry has it. Without a tag, its pull policy is Always by default.
    if name.hasPrefix("localhost/"), let imported = try await find(name) { return imported }
    var request = CRIPullImageRequest()
    request.image.image = try Self.reference(name)
    request.image.userSpecifiedImage = name
    request.sandboxConfig = sandbox
    let requests = credentials.map { credential in
      var request = request
      request.auth.username = credential.username
      request.auth.password = credential.password
      return request
    }
    var problems: [String] = []
    for request in requests.isEmpty ? [request] : requests {
      do {
        let id = try await pulls.run(image: name, namespace: sandbox.metadata.namespace) { [client] in try await client.pullImage(request) }
        guard let image = try await inspect(id) else { throw RuntimeFailure("it vanished after the pull") }
        Task { _ = try? await list() }
        return RuntimeImage(image)
      } catch {
        let problem = RuntimeFailure(error).description
        if !problems.contains(problem) { problems.append(problem) }
        if Task.isCancelled { break }
      }
    }
    let message = problems.joined(separator: "; ")
    throw RuntimeFailure(
      message, reason: message.hasPrefix("RegistryUnavailable") ? .registryUnavailable : .errImagePull)
  }

  /// Reports the images if they have changed.
  @discardableResult
  func list() async throws -> [CRIImage] {
    let images = try await client.listImages().sorted { $0.id < $1.id }
    collector.observe(images, at: now)
    byID = byID.filter { collector.isClaimed($0.key, at: now) }
    let current = images.map(RuntimeImage.init)
    if current != reported {
      reported = current
      report(current)
    }
    return images
  }

  /// Removes unused images: all of them, or as many as the thresholds of the disk ask for.
  func collect(all: Bool, sandboxImage: String?) async {
    // Eviction relies on its collection, so that waits for a periodic one and is not skipped.
    guard all || !isCollecting else { return }
    try? await collections.run { await self.removeUnused(all: all, sandboxImage: sandboxImage) }
  }

  private func removeUnused(all: Bool, sandboxImage: String?) async {
    isCollecting = true
    defer { isCollecting = false }
    do {
      var wanted = all ? Int.max : try await bytesToFree()
      let images = try await list()
      let sandboxImageID =
        if let sandboxImage { try await client.imageStatus(sandboxImage)?.id } else { String?.none }
      let containers = try await client.listContainers()
      let candidates = collector.candidates(
        images, containers: containers, sandboxImageID: sandboxImageID, at: now)
      guard wanted > 0 else { return }
      for image in candidates where wanted > 0 && !collector.isClaimed(image.id, at: now) {
        if try await remove(image) { wanted -= Int(clamping: image.size) }
      }
      if !candidates.isEmpty { try await list() }
    } catch {
      guard !Task.isCancelled else { return }
      logger.warning("cannot remove unused images", metadata: ["error": "\(RuntimeFailure(error))"])
    }
  }

  /// An image that the runtime refuses to remove stays the first candidate, so it must not hold up the others.
  private func remove(_ image: CRIImage) async throws -> Bool {
    let name = image.repoTags.first ?? image.id
    do {
      try await client.removeImage(image.id)
    } catch {
      guard !Task.isCancelled, error.code != .unavailable else { throw error }
      logger.warning(
        "cannot remove an unused image", metadata: ["image": "\(name)", "error": "\(error.message)"])
      return false
    }
    byID[image.id] = nil
    logger.info("removed an unused image", metadata: ["image": "\(name)"])
    return true
  }

  private func bytesToFree() async throws -> Int {
    guard let path = try await client.imageFilesystem()?.filesystem.mountpoint,
      let disk = try await Files.work({ Files.fileSystem(path) })
    else { return 0 }
    return ImageCollector.bytesToFree(
      of: disk, highPercent: settings.imageGCHighThresholdPercent,
      lowPercent: settings.imageGCLowThresholdPercent)
  }

  private func inspect(_ reference: String) async throws -> CRIImage? {
    do {
      guard let image = try await client.imageStatus(reference) else { return nil }
      byID[image.id] = image
      collector.use(image.id, at: now)
      return image
    } catch {
      throw RuntimeFailure(error, reason: .imageInspectError)
    }
  }

  private static func reference(_ name: String) throws(RuntimeFailure) -> String {
    guard let reference = ImageReference(name) else {
      throw RuntimeFailure(
        "Failed to apply default image tag \"\(name)\": couldn't parse image name \"\(name)\": invalid reference format",
        reason: .invalidImageName)
    }
    return reference.text
  }
}

extension RuntimeImage {
  init(_ image: CRIImage) {
    self.init(id: image.id, names: image.repoDigests + image.repoTags, sizeBytes: Int(clamping: image.size))
  }
}
