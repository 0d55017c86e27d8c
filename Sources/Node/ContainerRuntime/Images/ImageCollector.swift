internal import CRI
internal import Kubelet

/// Decides which images may be removed. Times are those of a monotonic clock.
struct ImageCollector: Sendable {
  private struct History {
    /// Nil for an image that was there before the kubelet.
    var firstSeen: Duration?
    var lastUsed: Duration?
    var lastClaimed: Duration?
  }

  /// An image that the kubelet has just found or pulled is about to get a container.
  private static let claimDuration = Duration.seconds(60)

  let minimumAge: Duration
  private var histories: [String: History] = [:]
  private var firstListTime: Duration?

  init(minimumAge: Duration) { self.minimumAge = minimumAge }

  /// Nothing below the high threshold. From there on, as much as it takes to reach the low one.
  static func bytesToFree(of disk: ResourceUsage.FileSystem, highPercent: Int, lowPercent: Int) -> Int {
    let used = Double(disk.capacityBytes) - Double(disk.availableBytes)
    let percent = Double(disk.capacityBytes) / 100
    guard highPercent < 100, used >= percent * Double(highPercent) else { return 0 }
    return Int(min(max(used - percent * Double(lowPercent), 0), 0x1p62))
  }

  mutating func observe(_ images: [CRIImage], at now: Duration) {
    let present = Set(images.map(\.id))
    // The list may be older than a pull that has just ended.
    histories = histories.filter { present.contains($0.key) || isClaimed($0.key, at: now) }
    for id in present where histories[id] == nil {
      histories[id] = History(firstSeen: firstListTime == nil ? nil : now)
    }
    firstListTime = firstListTime ?? now
  }

  mutating func use(_ id: String, at now: Duration) {
    histories[id, default: History(firstSeen: now)].lastUsed = now
    histories[id]?.lastClaimed = now
  }

  func isClaimed(_ id: String, at now: Duration) -> Bool {
    histories[id]?.lastClaimed.map { now - $0 < Self.claimDuration } ?? false
  }

  /// As upstream, the time before the kubelet's start does not count.
  func idleTime(of id: String, at now: Duration) -> Duration {
    now - (histories[id]?.lastUsed ?? histories[id]?.firstSeen ?? firstListTime ?? now)
  }

  /// The images that may be removed, least recently used first. `containers` includes those that have exited.
  mutating func candidates(
    _ images: [CRIImage], containers: [CRIContainer], sandboxImageID: String?, at now: Duration
  ) -> [CRIImage] {
    var references = Set(containers.flatMap { [$0.imageID, $0.imageRef, $0.image.image] })
    for list in containers.compactMap({ $0.annotations[RuntimeLabels.volumeImages] }) {
      references.formUnion(list.split(separator: ",").map(String.init))
    }
    var inUse: Set<String> = []
    for image in images where !references.isDisjoint(with: [image.id] + image.repoDigests + image.repoTags) {
      histories[image.id]?.lastUsed = now
      inUse.insert(image.id)
    }
    func order(_ image: CRIImage) -> (Duration, Duration, String) {
      (histories[image.id]?.lastUsed ?? .zero, histories[image.id]?.firstSeen ?? .zero, image.id)
    }
    return images.filter { image in
      guard let history = histories[image.id], !inUse.contains(image.id), !isClaimed(image.id, at: now) else {
        return false
      }
      let isYoung = history.firstSeen.map { now - $0 < minimumAge } ?? false
      return !isYoung && !image.pinned && image.id != sandboxImageID && !Self.isImported(image)
    }
    .sorted { order($0) < order($1) }
  }

  /// Such an image could not be pulled again. The runtime gives an image a digest only when it pulls it.
  private static func isImported(_ image: CRIImage) -> Bool {
    image.repoTags.contains { $0.hasPrefix("localhost/") }
      || (image.repoDigests.isEmpty && !image.repoTags.isEmpty)
      // Tern's own import adds digests, and marks the image with the name NAME:TAG@DIGEST.
      || image.repoDigests.contains { image.repoTags.contains(String($0.prefix { $0 != "@" })) }
  }
}
