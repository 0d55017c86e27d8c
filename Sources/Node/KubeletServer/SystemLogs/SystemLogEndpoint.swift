internal import HTTP
internal import NIOPosix
internal import Primitives

/// `/logs`: the files and directories of the node's own logs.
struct SystemLogEndpoint: Sendable {
  private static let maxEntries = 10_000
  private static let pieceBytes = 32 << 10

  let root: String
  let files: NIOThreadPool

  /// `range` is the request's `Range` header.
  func respond(path: String, endsInSlash: Bool, range: String?) async throws(RequestFailure) -> WebResponse {
    let found = try? await files.runIfActive { [root] in ConfinedFile.open(path, below: root) }
    guard let file = found else { throw RequestFailure(404, "404 page not found") }
    guard file.isDirectory else { return try content(of: file, range: range) }
    // Links are relative, so that they also work through the API server's proxy.
    let base = endsInSlash ? "" : Self.inURL(String(path.split(separator: "/").last ?? "logs")) + "/"
    guard let page = try? await files.runIfActive({ Self.listing(of: file, base: base) }) else {
      throw RequestFailure(503, "the kubelet is stopping")
    }
    return .full(status: 200, headers: ["content-type": "text/html; charset=utf-8"], body: page)
  }

  /// Sends what the file had when it was opened, as fast as the client takes it.
  private func content(of file: ConfinedFile, range header: String?) throws(RequestFailure) -> WebResponse {
    // A pod's output must never be taken for a page.
    var headers: WebHeaders = [
      "content-type": "text/plain; charset=utf-8", "x-content-type-options": "nosniff",
      "accept-ranges": "bytes",
    ]
    let part = header.flatMap { Self.range($0, size: file.size) }
    if let part {
      guard !part.isEmpty else {
        throw RequestFailure(416, "the range is outside the file's \(file.size) bytes")
      }
      headers["content-range"] = "bytes \(part.lowerBound)-\(part.upperBound - 1)/\(file.size)"
    }
    return .stream(status: part == nil ? 200 : 206, headers: headers) { writer in
      var rest = part ?? 0..<file.size
      while !rest.isEmpty {
        let piece = rest.prefix(Self.pieceBytes)
        // Breaking off tells the client that it has less than the file.
        guard let bytes = try await files.runIfActive({ file.read(piece) }) else {
          throw RequestFailure(500, "the file was truncated")
        }
        try await writer.write(bytes)
        rest = rest.dropFirst(bytes.count)
      }
    }
  }

  /// Nil for anything but one range of bytes, and the whole file is then sent (RFC 9110, section 14.2).
  private static func range(_ header: String, size: Int) -> Range<Int>? {
    let ends = header.dropFirst("bytes=".count).split(separator: "-", omittingEmptySubsequences: false)
    guard header.hasPrefix("bytes="), ends.count == 2 else { return nil }
    if ends[0].isEmpty { return Int(ends[1]).map { size - min($0, size)..<size } }
    guard let first = Int(ends[0]), let last = ends[1].isEmpty ? .max : Int(ends[1]), first <= last else {
      return nil
    }
    return min(first, size)..<min(last, size - 1) + 1
  }

  private static func listing(of directory: ConfinedFile, base: String) -> [UInt8] {
    let entries = directory.entries(limit: maxEntries + 1)
    var page = "<!doctype html>\n<pre>\n"
    for entry in entries.prefix(maxEntries) {
      let slash = entry.isDirectory ? "/" : ""
      page += "<a href=\"\(base)\(inURL(entry.name))\(slash)\">\(inHTML(entry.name))\(slash)</a>\n"
    }
    if entries.count > maxEntries { page += "Only \(maxEntries) entries are shown.\n" }
    return Array((page + "</pre>\n").utf8)
  }

  private static func inURL(_ name: String) -> String { PercentEncoding.encode(name.utf8) }

  private static func inHTML(_ name: String) -> String {
    name.unicodeScalars.map { "<>&\"'".unicodeScalars.contains($0) ? "&#\($0.value);" : String($0) }.joined()
  }
}
