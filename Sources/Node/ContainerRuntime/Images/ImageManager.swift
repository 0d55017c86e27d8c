internal import CRI
internal import HTTP2
internal import Host
internal import Kubelet
internal import Logging
internal import PodEnvironment

/// Finds, pulls, lists and removes the node's images.
actor ImageManager {
  /// The runtime may go on for a moment with a pull whose call has ended.
  private static let abandonedPullDuration = Duration.seconds(30)

  private let client: CRIClient
  private let settings: ContainerRuntime.Settings
  private let logger: Logger
  private let report: @Sendable ([RuntimeImage]) -> Void
  private let pulls: PullQueue
  private let file: PullRecordFile
  private var records: PullRecords
  /// What the file has, or is about to have. Nil after a write has failed.
  private var savedRecords: PullRecords?
  /// Pulls of unknown outcome, each with the time from which a list of images shows it.
  private var abandonedPulls: [(intent: PullRecords.Intent, endTime: Duration)]
  private var collector: ImageCollector
  /// Saves a call when a container is created. The content of an ID never changes.
  private var byID: [String: CRIImage] = [:]
  private var reported: [RuntimeImage]?
  private(set) var isCollecting = false
  private let collections = ConcurrencyLimit(perOwner: 1)

  init(
    client: CRIClient, settings: ContainerRuntime.Settings, logger: Logger,
    report: @escaping @Sendable ([RuntimeImage]) -> Void
  ) {
    self.client = client
    self.settings = settings
    self.logger = logger
    self.report = report
    pulls = PullQueue(maxParallel: settings.maxParallelImagePulls)
    let file = PullRecordFile(directory: settings.rootDirectory)
    let records = file.read(logger: logger)
    (self.file, self.records, savedRecords) = (file, records, records)
    let endTime = Clocks.uptime + Self.abandonedPullDuration
    abandonedPulls = records.intents.map { ($0, endTime) }
    collector = ImageCollector(minimumAge: settings.imageMinimumGCAge)
  }

  /// An image that the pod may not use counts as missing, so that its registry decides (KEP-2535).
  ///
  /// - Parameter credentials: Returns those of the pod. It is called only if they are needed.
  func find(_ name: String, credentials: @Sendable () async -> [PullCredential] = { [] }) async throws
    -> RuntimeImage?
  {
    try await awaitImport(of: name)
    guard let image = try await inspect(Self.reference(name)).map(RuntimeImage.init) else { return nil }
    if settings.imageVerification.exempts(name, isPreloaded: records.isPreloaded(image, as: name))
      || records.allows(nil, image, as: name)
    {
      return image
    }
    let offered = await credentials()
    guard let credential = offered.first(where: { records.allows($0, image, as: name) }) else { return nil }
    records.grant(credential, image, as: name)
    await saveOrWarn()
    return image
  }

  /// Until then the node has an older image of that name, or none.
  private func awaitImport(of name: String) async throws {
    guard let path = settings.pendingImagesFile else { return }
    var isLogged = false
    while let text = try? await Files.work({ try SmallFile.readText(path) }),
      PendingImages(text: text).contains(name)
    {
      if !exchange(&isLogged, with: true) { logger.info("a container waits for the import of \(name)") }
      try await Task.sleep(for: .milliseconds(250))
    }
  }

  func image(id: String) async throws -> CRIImage {
    if let known = byID[id] { return known }
    guard let image = try await inspect(id) else {
      throw RuntimeFailure("image \(id) is no longer on the node")
    }
    return image
  }

  /// Tries the credentials in their order. Without any, the pull is anonymous.
  func pull(_ name: String, credentials: [PullCredential], sandbox: CRISandboxConfig) async throws
    -> (image: RuntimeImage, timeAfterQueue: Duration)
  {
    try await awaitImport(of: name)
    // Such an image was imported, and no registry has it. Without a tag, its pull policy is Always by default.
    if name.hasPrefix("localhost/"), let imported = try await find(name, credentials: { credentials }) {
      return (imported, .zero)
    }
    var request = CRIPullImageRequest()
    request.image.image = try Self.reference(name)
    request.image.annotations = sandbox.annotations
    request.sandboxConfig = sandbox
    let attempts: [PullCredential?] = credentials.isEmpty ? [nil] : credentials
    var problems: [String] = []
    for credential in attempts {
      do {
        let pulled = try await pulls.run(image: name, namespace: sandbox.metadata.namespace) { [request] in
          let start = ContinuousClock.now
          return (try await self.pull(request, with: credential), ContinuousClock.now - start)
        }
        Task { _ = try? await list() }
        return pulled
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

  private func pull(_ anonymous: CRIPullImageRequest, with credential: PullCredential?) async throws
    -> RuntimeImage
  {
    if let prepare = settings.prepareImagePull { try await Files.work { try prepare(anonymous.image.image) } }
    var request = anonymous
    var intent: PullRecords.Intent?
    if let credential {
      request.auth.username = credential.username
      request.auth.password = credential.password
      intent = try await recordIntent(toPull: request.image.image)
    }
    do {
      let id = try await client.pullImage(request)
      guard let image = try await inspect(id).map(RuntimeImage.init) else {
        throw RuntimeFailure("it vanished after the pull")
      }
      records.grant(credential, image, as: request.image.image)
      if let intent { records.end(intent) }
      await saveOrWarn()
      return image
    } catch {
      guard let intent else { throw error }
      switch (error as? GRPCStatus)?.code {
      case .unknown, .notFound, .permissionDenied, .unauthenticated, .invalidArgument, .deadlineExceeded:
        // The runtime itself says that the pull has failed. The call has no deadline of its own.
        records.end(intent)
        await saveOrWarn()
      default:
        abandonedPulls.append((intent, Clocks.uptime + Self.abandonedPullDuration))
      }
      throw error
    }
  }

  /// Without this on disk, the image would pass for preloaded if the kubelet stopped during the pull.
  private func recordIntent(toPull name: String) async throws -> PullRecords.Intent {
    let repository = RegistryKeyring.repository(of: name)
    let former = try await client.listImages().filter { RuntimeImage($0).repositories.contains(repository) }
    let intent = PullRecords.Intent(repository: repository, formerIDs: former.map(\.id))
    records.begin(intent)
    do {
      try await save()
    } catch {
      records.end(intent)
      throw RuntimeFailure("cannot record the pull: \(error)")
    }
    return intent
  }

  private func save() async throws {
    savedRecords = records
    do {
      try await file.write(records)
    } catch {
      savedRecords = nil
      throw error
    }
  }

  /// For changes whose loss only costs another pull.
  private func saveOrWarn() async {
    guard records != savedRecords else { return }
    do {
      try await save()
    } catch {
      logger.warning("cannot save the records of image pulls", metadata: ["error": "\(error)"])
    }
  }

  /// Ends abandoned pulls, and forgets images that are gone. An image that was pulled after `listTime` is claimed.
  private func updateRecords(_ recordedIDs: [String], from images: [RuntimeImage], listTime: Duration) {
    for pull in abandonedPulls where pull.endTime <= listTime { records.end(pull.intent, suspecting: images) }
    abandonedPulls.removeAll { $0.endTime <= listTime }
    for id in Set(recordedIDs).subtracting(images.map(\.id)) where !collector.isClaimed(id, at: listTime) {
      records.forget(imageID: id)
    }
  }

  /// Reports the images if they have changed.
  @discardableResult
  func list() async throws -> [CRIImage] {
    let (listTime, recordedIDs) = (Clocks.uptime, records.imageIDs)
    let images = try await client.listImages().sorted { $0.id < $1.id }
    let current = images.map(RuntimeImage.init)
    updateRecords(recordedIDs, from: current, listTime: listTime)
    collector.observe(images, at: Clocks.uptime)
    byID = byID.filter { collector.isClaimed($0.key, at: Clocks.uptime) }
    if current != reported {
      reported = current
      report(current)
    }
    await saveOrWarn()
    return images
  }

  /// Removes unused images: all of them, or those beyond the maximum age and as many as the thresholds of the disk ask for.
  func collect(all: Bool, sandboxImage: String?) async {
    // Eviction relies on its collection, so that waits for a periodic one and is not skipped.
    guard all || !isCollecting else { return }
    try? await collections.run(for: "") { await self.removeUnused(all: all, sandboxImage: sandboxImage) }
  }

  private func removeUnused(all: Bool, sandboxImage: String?) async {
    isCollecting = true
    defer { isCollecting = false }
    do {
      var wanted = all ? Int.max : try await bytesToFree()
      let images = try await list()
      let sandboxImageID =
        if let sandboxImage { try await client.imageStatus(sandboxImage)?.id } else { String?.none }
      let containers = try await allContainers()
      let candidates = collector.candidates(
        images, containers: containers, sandboxImageID: sandboxImageID, at: Clocks.uptime)
      guard wanted > 0 || candidates.contains(where: isExpired) else { return }
      for image in candidates
      where (wanted > 0 || isExpired(image)) && !collector.isClaimed(image.id, at: Clocks.uptime) {
        if try await remove(image) { wanted = max(0, wanted - Int(clamping: image.size)) }
      }
      if !candidates.isEmpty { try await list() }
    } catch {
      guard !Task.isCancelled else { return }
      logger.warning("cannot remove unused images", metadata: ["error": "\(RuntimeFailure(error))"])
    }
  }

  private func isExpired(_ image: CRIImage) -> Bool {
    settings.imageMaximumGCAge.map { collector.idleTime(of: image.id, at: Clocks.uptime) > $0 } ?? false
  }

  /// Pods' annotations can make one list too large for the runtime, which must not keep the disk full.
  private func allContainers() async throws -> [CRIContainer] {
    do {
      return try await client.listContainers()
    } catch {
      guard error.code == .resourceExhausted else { throw error }
    }
    var containers: [CRIContainer] = []
    for uid in try await Files.work({ [settings] in try LogFiles(settings).podUIDs() }) {
      containers += try await client.listContainers(labels: [RuntimeLabels.podUID: uid])
    }
    return containers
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
      collector.use(image.id, at: Clocks.uptime)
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
