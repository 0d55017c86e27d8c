internal import KubeObject
internal import Kubelet
internal import PodEnvironment

/// Which images the kubelet has pulled from which repositories, and with which credentials (KEP-2535).
///
/// Invariant: from before a pull with credentials begins until its image is gone, an intent or a record keeps that
/// image from counting as preloaded.
struct PullRecords: Equatable, Sendable {
  /// A pull whose image is not known yet.
  struct Intent: Equatable, Sendable {
    /// Nil if the records were lost, so that any image from a registry may have been pulled.
    var repository: String?
    /// The images that the node had of that repository before.
    var formerIDs: [String] = []

    func covers(_ id: String, in name: String) -> Bool {
      (repository.map { $0 == name } ?? !name.hasPrefix("localhost/")) && !formerIDs.contains(id)
    }
  }

  /// Beyond this the oldest are forgotten, which costs their pods another pull.
  private static let maxGrants = 200

  /// By image ID, then by repository: `anyone`, or the grants of each credential that worked.
  private var grants: [String: [String: [String]]] = [:]
  private(set) var intents: [Intent] = []

  var imageIDs: [String] { Array(grants.keys) }

  // MARK: - Access

  /// Whether the image got this name in another way than by a pull. It goes by the repository, or else a pod could
  /// take a preloaded image from all others by pulling a copy of it from its own registry.
  func isPreloaded(_ image: RuntimeImage, as name: String) -> Bool {
    let repository = RegistryKeyring.repository(of: name)
    guard image.repositories.contains(repository) else {
      // The pod names the image by its ID.
      return grants[image.id] == nil && intents.allSatisfy { $0.formerIDs.contains(image.id) }
    }
    return grants[image.id]?[repository] == nil && !intents.contains { $0.covers(image.id, in: repository) }
  }

  /// Whether this login or its Secret has pulled the image from that repository. Nil asks for an anonymous pull.
  func allows(_ credential: PullCredential?, _ image: RuntimeImage, as name: String) -> Bool {
    let known = grants[image.id]?[RegistryKeyring.repository(of: name)] ?? []
    return known.contains(PullCredential.anyone) || (credential?.grants ?? []).contains { known.contains($0) }
  }

  // MARK: - Changes

  mutating func begin(_ intent: Intent) { intents.append(intent) }

  /// - Parameter images: If the pull's outcome is unknown, the node's images after it. Each that may have come by
  ///   it has to be pulled again.
  mutating func end(_ intent: Intent, suspecting images: [RuntimeImage] = []) {
    if let index = intents.firstIndex(of: intent) { intents.remove(at: index) }
    for image in images {
      for name in image.repositories where intent.covers(image.id, in: name) {
        add([], to: image.id, in: name)
      }
    }
  }

  mutating func grant(_ credential: PullCredential?, _ image: RuntimeImage, as name: String) {
    let repository = RegistryKeyring.repository(of: name)
    add(credential?.grants ?? [PullCredential.anyone], to: image.id, in: repository)
    // A runtime may expand a short name in its own way, and the result must not pass for preloaded.
    guard credential != nil, !image.repositories.contains(repository) else { return }
    for other in image.repositories { add([], to: image.id, in: other) }
  }

  mutating func forget(imageID: String) { grants[imageID] = nil }

  private mutating func add(_ new: [String], to id: String, in repository: String) {
    let known = grants[id]?[repository] ?? []
    let all = known + new.filter { !known.contains($0) }
    grants[id, default: [:]][repository] =
      all.contains(PullCredential.anyone) ? [PullCredential.anyone] : Array(all.suffix(Self.maxGrants))
  }
}

// MARK: - The file

extension PullRecords {
  /// Returns nil for anything that `json` could not have made.
  init?(_ json: JSONValue) {
    guard json.int64(at: "version") == 1, let images = json["images"]?.object,
      let pending = json["intents"]?.array
    else { return nil }
    self.init()
    for (id, repositories) in images.sorted() {
      guard let names = repositories.object?.keys else { return nil }
      for name in names { add(repositories.strings(at: name), to: id, in: name) }
    }
    intents = pending.map {
      Intent(repository: $0.optionalString(at: "repository"), formerIDs: $0.strings(at: "formerIDs"))
    }
  }

  var json: JSONValue {
    var images = JSONObject()
    for (id, repositories) in grants {
      var entry = JSONObject()
      for (name, list) in repositories { entry.append(name, .strings(list)) }
      images.append(id, .object(entry))
    }
    let pending = intents.map { intent -> JSONValue in
      var entry: JSONValue = ["formerIDs": .strings(intent.formerIDs)]
      if let repository = intent.repository { entry["repository"] = .string(repository) }
      return entry
    }
    return ["version": 1, "images": .object(images), "intents": .array(pending)]
  }
}

extension RuntimeImage {
  var repositories: Set<String> { Set(names.map(RegistryKeyring.repository(of:))) }
}
