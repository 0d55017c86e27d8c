/// Which history a store has. A restored store has its origin's record, but another cluster ID.
struct ArchiveLineage: Equatable, Sendable {
  static let key = "/tern/archive/lineage"

  /// Random, and kept through all restores. An archive accepts only one.
  var origin: String
  var clusterID: UInt64
  /// When it began, in milliseconds since 1970.
  var timeline: Int64

  var encoded: [UInt8] { Array("\(origin) \(clusterID) \(timeline)".utf8) }

  static func parse(_ bytes: [UInt8]) -> ArchiveLineage? {
    let words = String(decoding: bytes.prefix(1024), as: UTF8.self).split(separator: " ")
    guard words.count >= 3, let clusterID = UInt64(words[1]), let timeline = Int64(words[2]),
      (0..<1 << 62).contains(timeline)
    else { return nil }
    return ArchiveLineage(origin: String(words[0]), clusterID: clusterID, timeline: timeline)
  }

  /// If the clock is behind, `random` keeps two copies of one store from taking the same number.
  func branched(clusterID: UInt64, at now: Moment, random: UInt16) -> ArchiveLineage {
    let number = now.milliseconds > timeline ? now.milliseconds : timeline + 1 + Int64(random)
    return ArchiveLineage(origin: origin, clusterID: clusterID, timeline: number)
  }
}
