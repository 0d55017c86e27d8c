internal import KubeSchema

/// Finds the resource that a key of the store belongs to.
struct KeyLayout: Sendable {
  /// A slice would feed the hasher one byte at a time.
  private struct Segments: Hashable {
    let bytes: ArraySlice<UInt8>

    init(_ bytes: ArraySlice<UInt8>) { self.bytes = bytes }

    func hash(into hasher: inout Hasher) { bytes.withUnsafeBytes { hasher.combine(bytes: $0) } }
  }

  private let prefixLength: Int
  /// The built-in resources by their one or two path segments, such as `minions` and `services/specs`.
  private let builtIn: [Segments: GroupResource]

  /// - prefix: what all keys begin with, without a slash at its end.
  init(prefix: String) {
    prefixLength = prefix.utf8.count + 1
    let stored = Schema.shared.resources.filter { !$0.storagePrefix.isEmpty }.map { info in
      let path = Array(info.storagePrefix.utf8.dropFirst("/registry/".utf8.count))[...]
      return (Segments(path), GroupResource(group: info.group, resource: info.resource))
    }
    // Events are served in two groups, and stored in the core group.
    builtIn = Dictionary(stored) { $0.group.isEmpty ? $0 : $1 }
  }

  /// Returns nil for the keys that hold no API object, such as the allocators' bitmaps.
  func resource(of key: [UInt8]) -> GroupResource? {
    // Nearly every key is found by its first segment, and splitting allocates.
    let path = key.dropFirst(prefixLength)
    if let slash = path.firstIndex(of: UInt8(ascii: "/")), path.last != UInt8(ascii: "/"),
      let resource = builtIn[Segments(path[..<slash])]
    {
      return resource
    }
    let segments = path.split(separator: UInt8(ascii: "/"), maxSplits: 2)
    guard segments.count >= 2 else { return nil }
    let both = key[segments[0].startIndex..<segments[1].endIndex]
    if let resource = builtIn[Segments(segments[0])] ?? builtIn[Segments(both)] { return resource }
    // Custom resources are under GROUP/RESOURCE, and their groups have a dot.
    guard segments.count == 3, segments[0].contains(UInt8(ascii: ".")) else { return nil }
    return GroupResource(
      group: String(decoding: segments[0], as: UTF8.self),
      resource: String(decoding: segments[1], as: UTF8.self))
  }
}
