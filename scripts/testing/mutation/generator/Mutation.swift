import SwiftSyntax

/// One mistake, and the edits that let `MutantSwitch` make it at run time. `mutant.py` describes the fields.
struct Mutation: Encodable {
  let path: String
  let kind: String
  let before: String
  let after: String
  let lines: ClosedRange<Int>
  let declaration: ClosedRange<Int>
  let edits: [Edit]
}

struct Edit: Encodable {
  let start: Int
  let end: Int
  let text: String
  var closes = false

  static func before(_ node: some SyntaxProtocol, _ text: String) -> Edit {
    let start = node.positionAfterSkippingLeadingTrivia.utf8Offset
    return Edit(start: start, end: start, text: text)
  }

  static func after(_ node: some SyntaxProtocol, _ text: String) -> Edit {
    let end = node.endPositionBeforeTrailingTrivia.utf8Offset
    return Edit(start: end, end: end, text: text, closes: true)
  }

  static func replacing(_ node: some SyntaxProtocol, _ text: String) -> Edit {
    Edit(start: before(node, "").start, end: after(node, "").end, text: text)
  }
}
