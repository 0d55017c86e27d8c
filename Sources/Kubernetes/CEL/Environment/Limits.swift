/// The limits on an expression.
package enum Limits {
  /// The length of the source in code points, as in cel-go.
  package static let sourceLength = 100_000
  /// The height of the tree after macros are expanded. cel-go's parser allows as many levels.
  package static let height = 250
  /// The nodes of the tree. `optMap` repeats its target, so a short chain of them is a huge tree.
  static let nodes = 200_000
  /// The errors that are reported.
  static let issues = 100
  /// The longest line that an error quotes, in code points.
  static let quotedLine = 16_384
  /// The nodes of a type. `{x: x}` doubles them.
  static let typeSize = 64
  /// The nesting of the values that expressions build.
  static let valueDepth = 64
}
