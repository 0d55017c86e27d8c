internal import Bytes
internal import Glibc
internal import Host
internal import KubeObject

/// Records which IDs each pod has, in `pods/UID/userns` and upstream's format. The files are the only state, so a
/// restart loses nothing. Call these methods within `Files.work`, which keeps two allocations from overlapping.
///
/// Invariant: a pod's file is on disk from before its first sandbox starts until its last has stopped.
struct UserNamespaceFiles: Sendable {
  let rootDirectory: String
  let idsPerPod: Int
  var configurationDirectory = "/etc"
  /// Where the search for a pod's range begins. Nodes that share a kernel know nothing of each other's pods, and a
  /// range that was just released may still own files, so it is not always the same place.
  var slot: @Sendable (_ podUID: String) -> Int = { Int(FNV1a.hash32($0.utf8)) }

  /// Returns the range that the pod has already, or else a new one.
  func allocate(podUID: String) throws -> Range<Int> {
    if let known = try range(podUID: podUID) { return known }
    func text(_ name: String) throws -> String {
      String(decoding: try SmallFile.readIfPresent("\(configurationDirectory)/\(name)") ?? [], as: UTF8.self)
    }
    let pool = try IDPool(subuid: text("subuid"), subgid: text("subgid"), idsPerPod: idsPerPod)
    try Files.createDirectories(rootDirectory + "/pods")
    mkdir("\(rootDirectory)/pods/\(podUID)", 0o750)
    let pods = try Files.entries(of: rootDirectory + "/pods").filter(\.isDirectory).map(\.name)
    guard pods.contains(podUID) else {
      throw RuntimeFailure("cannot create the pod's directory in \(rootDirectory)/pods")
    }
    let new = try pool.firstFree(besides: pods.compactMap(range), from: slot(podUID))
    let mappings: JSONValue = [
      ["hostId": .integer(Int64(new.lowerBound)), "containerId": 0, "length": .integer(Int64(new.count))]
    ]
    let document: JSONValue = ["uidMappings": mappings, "gidMappings": mappings]
    try SmallFile.replace(path(podUID), with: document.encodedSorted(), mode: 0o600)
    return new
  }

  /// Throws for a damaged file, since its pod may have any IDs.
  func range(podUID: String) throws -> Range<Int>? {
    guard let bytes = try SmallFile.readIfPresent(path(podUID), limit: 4096) else { return nil }
    guard let mapping = (try? JSONValue.parse(bytes))?["uidMappings"]?.array?.first,
      let first = mapping["hostId"]?.double.flatMap(UInt32.init(exactly:)), first > 0,
      let count = mapping["length"]?.double.flatMap(UInt32.init(exactly:)), count > 0
    else { throw RuntimeFailure("\(path(podUID)) is damaged; delete the pod with that UID") }
    return Int(first)..<Int(first) + Int(count)
  }

  func release(podUID: String) { unlink(path(podUID)) }

  private func path(_ podUID: String) -> String { "\(rootDirectory)/pods/\(podUID)/userns" }
}
