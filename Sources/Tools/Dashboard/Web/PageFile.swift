import CDashboardPage

/// One of the page's files, which are embedded in the executable.
struct PageFile: Equatable {
  private static let contentTypes: [Substring: String] = [
    "html": "text/html", "css": "text/css", "js": "text/javascript", "svg": "image/svg+xml",
  ]

  let contentType: String
  let bytes: [UInt8]

  init?(name: String) {
    guard let type = name.split(separator: ".").last.flatMap({ Self.contentTypes[$0] }),
      let text = tern_dashboard_file(name)
    else { return nil }
    contentType = type + "; charset=utf-8"
    bytes = Array(String(cString: text).utf8)
  }
}
