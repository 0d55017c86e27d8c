/// Characters, by the ranges of their codes and by their general categories.
struct ScalarSet: Hashable, Sendable {
  /// In order, and apart from one another.
  private(set) var ranges: [ClosedRange<UInt32>] = []
  /// A bit for each category, at its `index`.
  private(set) var categories: UInt32 = 0
  /// Whether all others are meant.
  var isNegated = false

  static let last: UInt32 = 0x10FFFF
  static let allCategories: UInt32 = 1 << 30 - 1

  init() {}

  init(_ ranges: ClosedRange<UInt32>...) {
    self.ranges = ranges
    sort()
  }

  init(_ scalar: Unicode.Scalar) { ranges = [scalar.value...scalar.value] }

  init(categories: UInt32) { self.categories = categories }

  static let digits = ScalarSet(0x30...0x39)
  static let spaces = ScalarSet(0x09...0x0A, 0x0C...0x0D, 0x20...0x20)
  static let word = ScalarSet(0x30...0x39, 0x41...0x5A, 0x5F...0x5F, 0x61...0x7A)
  static let newline = ScalarSet(0x0A...0x0A)

  /// The others; of sets that have either ranges or categories.
  var complement: ScalarSet {
    if categories != 0 { return ScalarSet(categories: Self.allCategories & ~categories) }
    var result = ScalarSet()
    var next: UInt32 = 0
    for range in ranges {
      if range.lowerBound > next { result.ranges.append(next...range.lowerBound - 1) }
      next = range.upperBound + 1
    }
    if next <= Self.last { result.ranges.append(next...Self.last) }
    return result
  }

  /// Takes in what another set has, which is not negated.
  mutating func add(_ other: ScalarSet) {
    ranges += other.ranges
    categories |= other.categories
    sort()
  }

  private mutating func sort() {
    ranges.sort { $0.lowerBound < $1.lowerBound }
    var merged: [ClosedRange<UInt32>] = []
    for range in ranges {
      if let before = merged.last, range.lowerBound <= before.upperBound + 1 {
        merged[merged.count - 1] = before.lowerBound...max(before.upperBound, range.upperBound)
      } else {
        merged.append(range)
      }
    }
    ranges = merged
  }

  /// Adds the other cases of its letters. Ranges beyond ASCII that are longer than any alphabet are taken to
  /// have both already.
  mutating func ignoreCase() {
    let lettersOfCase = GeneralCategories.letters & ~GeneralCategories.uncasedLetters
    if categories & lettersOfCase != 0 { categories |= lettersOfCase }
    var more = ScalarSet()
    for range in ranges where range.count <= 2048 {
      for value in range {
        guard let scalar = Unicode.Scalar(value) else { continue }
        let properties = scalar.properties
        for text in [properties.lowercaseMapping, properties.uppercaseMapping] {
          let scalars = text.unicodeScalars
          guard scalars.count == 1, let other = scalars.first, other != scalar else { continue }
          more.ranges.append(other.value...other.value)
        }
        // The Kelvin sign and the long s are letters of ASCII in another coat.
        if value | 0x20 == 0x6B { more.ranges.append(0x212A...0x212A) }
        if value | 0x20 == 0x73 { more.ranges.append(0x17F...0x17F) }
      }
    }
    add(more)
  }
}

/// Unicode's general categories, numbered.
enum GeneralCategories {
  static let letters: UInt32 = 0b11111
  /// Modifiers, and letters of scripts without cases.
  static let uncasedLetters: UInt32 = 0b11000

  static func index(of category: Unicode.GeneralCategory) -> Int {
    switch category {
    case .uppercaseLetter: 0
    case .lowercaseLetter: 1
    case .titlecaseLetter: 2
    case .modifierLetter: 3
    case .otherLetter: 4
    case .nonspacingMark: 5
    case .spacingMark: 6
    case .enclosingMark: 7
    case .decimalNumber: 8
    case .letterNumber: 9
    case .otherNumber: 10
    case .connectorPunctuation: 11
    case .dashPunctuation: 12
    case .openPunctuation: 13
    case .closePunctuation: 14
    case .initialPunctuation: 15
    case .finalPunctuation: 16
    case .otherPunctuation: 17
    case .mathSymbol: 18
    case .currencySymbol: 19
    case .modifierSymbol: 20
    case .otherSymbol: 21
    case .spaceSeparator: 22
    case .lineSeparator: 23
    case .paragraphSeparator: 24
    case .control: 25
    case .format: 26
    case .surrogate: 27
    case .privateUse: 28
    case .unassigned: 29
    @unknown default: 29
    }
  }

  private static let names = [
    "Lu", "Ll", "Lt", "Lm", "Lo", "Mn", "Mc", "Me", "Nd", "Nl", "No", "Pc", "Pd", "Ps", "Pe", "Pi", "Pf",
    "Po",
    "Sm", "Sc", "Sk", "So", "Zs", "Zl", "Zp", "Cc", "Cf", "Cs", "Co",
  ]

  /// The categories that a name of one or two letters means; nil for other names.
  static func named(_ name: String) -> UInt32? {
    if name == "Any" { return ScalarSet.allCategories }
    var found: UInt32 = 0
    for (index, known) in names.enumerated()
    where known == name || (name.utf8.count == 1 && known.hasPrefix(name)) {
      found |= 1 << UInt32(index)
    }
    return found == 0 ? nil : found
  }
}
