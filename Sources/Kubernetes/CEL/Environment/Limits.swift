/// The limits on an expression.
package enum Limits {
  /// The length of the source in code points, as in cel-go.
  package static let sourceLength = 100_000
  /// The height of the tree after macros are expanded. cel-go's parser allows as many levels.
  package static let height = 250
  /// The nodes of the tree. `optMap` repeats its target, so a short chain of them is a huge tree.
  static func nodes(sourceLength: Int) -> Int { min(2000 + 10 * sourceLength, 200_000) }
  /// The patterns that a program keeps compiled. Each may come to hold megabytes of cache.
  static let patterns = 250
  /// The bytes of a timestamp or duration in an object. It is parsed whenever it is read.
  static let timeLength = 128
  /// Likewise for a number. Any double can be written out exactly in fewer.
  static let numberLength = 1100
  /// The errors that are reported.
  static let issues = 100
  /// The longest line that an error quotes, in code points.
  static let quotedLine = 16_384
  /// The nodes of a type. `{x: x}` doubles them.
  static let typeSize = 64
  /// The nesting of the values that expressions build.
  static let valueDepth = 64
}
