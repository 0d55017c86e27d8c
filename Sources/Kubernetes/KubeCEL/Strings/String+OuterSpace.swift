extension String {
  /// The text without white space at its ends.
  package var withoutOuterSpace: String {
    var scalars = unicodeScalars.drop(while: \.properties.isWhitespace)
    while scalars.last?.properties.isWhitespace == true { scalars.removeLast() }
    return String(scalars)
  }
}
