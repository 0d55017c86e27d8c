import Foundation
import TestSupport
import Testing

@Suite struct LibraryTests {
  @Test func `every public declaration of Raft has a doc comment`() throws {
    var count = 0
    for file in try Repository.swiftFiles(under: "Sources/Store/Raft") {
      let text = try String(contentsOf: Checkout.root.appending(path: file.path), encoding: .utf8)
      let lines = text.components(separatedBy: "\n")
      // The indentation of the cases of the public enum that is open.
      var caseIndent: String?
      for (previous, line) in zip(lines, lines.dropFirst()) {
        let (indent, code) = (String(line.prefix { $0 == " " }), line.drop { $0 == " " })
        if code.hasPrefix("public enum ") { caseIndent = indent + "  " }
        if code == "}", caseIndent == indent + "  " { caseIndent = nil }
        guard code.hasPrefix("public ") || code.hasPrefix("case ") && indent == caseIndent else { continue }
        count += 1
        #expect(previous.hasPrefix(indent + "///"), "\(file.path): \(code)")
      }
    }
    #expect(count > 0)
  }
}
