/// What a witness says of each fencing request: `REQUEST:WINDOW`, and later `REQUEST:WINDOW:ROUND`.
struct WitnessReport: Sendable {
  struct Entry: Sendable {
    /// Names the time since which it has listened and heard no ping. A ping or a restart ends a window for good.
    var window: String
    /// The windows of all witnesses. Its own has lasted for `silenceNeeded` after it knew that all of these had begun.
    var round: String?
  }

  static let maxEntries = 64

  var entries: [String: Entry] = [:]

  /// Ignores what it cannot read.
  init(_ text: String?) {
    guard let text, text.utf8.count <= Self.maxEntries * 256 else { return }
    for item in text.split(separator: ",").prefix(Self.maxEntries) {
      let parts = item.split(separator: ":").map { String($0) }
      guard parts.count >= 2, UInt64(parts[1]) != nil, parts[1].count <= 20 else { continue }
      entries[parts[0]] = Entry(window: parts[1], round: parts.count == 3 ? parts[2] : nil)
    }
  }

  /// Nil if it is empty.
  var text: String? {
    let items = entries.map { request, entry -> String in
      let parts: [String?] = [request, entry.window, entry.round]
      return parts.compactMap { $0 }.joined(separator: ":")
    }
    return items.isEmpty ? nil : items.sorted().joined(separator: ",")
  }

  /// Nil unless every witness has a window.
  static func round(of windows: [String?]) -> String? {
    let known = windows.compactMap { $0 }
    return known.count == windows.count ? known.joined(separator: "+") : nil
  }
}
