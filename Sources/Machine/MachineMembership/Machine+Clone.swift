internal import Host
internal import KubeObject
package import MachineState

extension Machine {
  /// The timeout is long, because a clone that takes a slow original for absent would start.
  private static let timeout = Duration.seconds(5)

  package var cloneFile: String { layout.lastGoodDirectory + "/clone" }

  private var isRecordedClone: Bool { (try? SmallFile.read(cloneFile)) != nil }

  /// A clone stays one while its original is down, or `tern move` would let it take that one's place.
  package func isClone() async -> Bool {
    guard !hasAddress else { return false }
    if isRecordedClone { return true }
    return await originalResponds()
  }

  /// Whether a clone's original is down. Call it only after `isClone()` was true. Without the clone file,
  /// that was because the original responded.
  package func lacksOriginal() async -> Bool {
    guard isRecordedClone else { return false }
    return await !originalResponds()
  }

  func recordClone(_ isClone: Bool) throws {
    guard isClone else { return try DurableFile.remove(cloneFile) }
    try DurableFile.createDirectory(layout.lastGoodDirectory)
    try SmallFile.replace(cloneFile, with: [])
  }

  /// Whether another machine runs under this one's name, at its configured address. A machine that has only moved
  /// finds nobody there, or someone with another name. So does a clone whose original is off.
  private func originalResponds() async -> Bool {
    async let hasKubelet = kubeletResponds(of: asMaster, timeout: Self.timeout)
    let found = hasMember ? await member(at: configuration.address, timeout: Self.timeout) : nil
    return await hasKubelet || found?.master.name == configuration.name
  }
}
