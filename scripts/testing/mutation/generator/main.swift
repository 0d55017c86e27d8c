// Prints all mutants of the Swift files that the arguments name, as one JSON array.

import Foundation
import SwiftOperators
import SwiftParser
import SwiftSyntax

var mutations: [Mutation] = []
for path in CommandLine.arguments.dropFirst() {
  let parsed = Parser.parse(source: try String(contentsOfFile: path, encoding: .utf8))
  // The parser leaves `a || b && c` flat. An operator that the table lacks is folded without a precedence.
  let tree = OperatorTable.standardOperators.foldAll(parsed) { _ in }
  let finder = MutationFinder(path: path, tree: tree)
  finder.walk(tree)
  mutations += finder.mutations
}
FileHandle.standardOutput.write(try JSONEncoder().encode(mutations))
