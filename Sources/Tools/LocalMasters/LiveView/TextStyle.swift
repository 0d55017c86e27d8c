/// The colours and weights of the live view, as parameters of ECMA-48's "select graphic rendition".
enum TextStyle: String {
  case bold = "1"
  case dim = "2"
  case red = "31"
  case green = "32"
  case yellow = "33"
  case cyan = "36"
}

extension String {
  func styled(_ style: TextStyle) -> String { isEmpty ? self : "\u{1B}[\(style.rawValue)m\(self)\u{1B}[0m" }

  /// The text without its styles.
  var plain: String { String(markingStyles.filter { !$0.isStyle }.map(\.character)) }

  /// Cuts what would wrap, and keeps all styles.
  func clipped(to width: Int) -> String {
    var shown = 0
    let kept = markingStyles.filter { _, isStyle in
      if !isStyle { shown += 1 }
      return isStyle || shown <= width
    }
    return String(kept.map(\.character))
  }

  private var markingStyles: [(character: Character, isStyle: Bool)] {
    var isInside = false
    return map { character in
      if character == "\u{1B}" { isInside = true }
      defer { if character.isLetter { isInside = false } }
      return (character, isInside)
    }
  }
}
