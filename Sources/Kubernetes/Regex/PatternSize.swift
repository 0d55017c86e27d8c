/// An estimate of what a pattern takes to compile and to run, made while it is read. A step is about 40 ns.
struct PatternSize {
  private struct Part {
    /// Characters and classes, with the copies that counted repetitions make.
    var atoms = 0
    var instructions = 0
    /// The copies that may be left out. RE2 joins adjacent ones, and then takes the square of their number.
    var optionals = 0

    static func + (one: Part, other: Part) -> Part {
      Part(
        atoms: one.atoms + other.atoms, instructions: one.instructions + other.instructions,
        optionals: one.optionals + other.optionals)
    }
  }

  /// RE2's programs read bytes, so a class such as `\pL` is large.
  static let unicodeClass = 1500
  /// RE2 gives up at about this size, within the memory of an expression's pattern.
  private static let maxInstructions = 600_000
  private static let ceiling = 1 << 30

  /// What precedes each open group.
  private var outer: [Part] = []
  private var earlier = Part()
  /// What a repetition would apply to.
  private var last = Part()
  private var isLastAnAtom = false
  private var endsInLoop = false
  var unicodeClasses = 0
  /// Whether a search may read any distance beyond its match, as `a*b|a` does and `a+` does not.
  private(set) var readsAhead = false

  private var total: Part { outer.reduce(earlier + last, +) }

  var atoms: Int { min(total.atoms, Self.maxInstructions) }
  var optionals: Int { min(total.optionals, Self.ceiling) }

  /// Whether Unicode classes, and nothing else, make the program large.
  var isLargeByClasses: Bool { unicodeClasses > 0 && atoms <= 100_000 && total.instructions >= 10_000 }

  /// Whether the program is far smaller than the largest that RE2 can build.
  var surelyFits: Bool { total.instructions <= 4_000_000 }

  var compileWork: Int {
    250 + 25 * min(total.instructions, Self.maxInstructions) + 6000 * unicodeClasses + optionals * optionals
      / 8
  }

  mutating func addAtom(instructions: Int) {
    advance(to: Part(atoms: 1, instructions: instructions))
    isLastAnAtom = true
  }

  mutating func openGroup() {
    advance(to: Part())
    outer.append(earlier)
    earlier = Part()
  }

  mutating func closeGroup() {
    last = earlier + last + Part(instructions: 1)
    earlier = outer.popLast() ?? Part()
    isLastAnAtom = false
  }

  /// `most` is nil for a repetition without a limit.
  mutating func repeatLast(least: Int, most: Int?) {
    let copies = max(most ?? least, 1)
    let optionals = max((most ?? 0) - least, 0)
    last.atoms = min(last.atoms * copies, Self.ceiling)
    last.instructions = min((last.instructions + 1) * copies, Self.ceiling)
    last.optionals = min(last.optionals * copies + optionals, Self.ceiling)
    readsAhead = readsAhead || endsInLoop || (most == nil && !isLastAnAtom)
    endsInLoop = most == nil
    isLastAnAtom = false
  }

  private mutating func advance(to next: Part) {
    readsAhead = readsAhead || endsInLoop
    (earlier, last, isLastAnAtom) = (earlier + last, next, false)
  }
}
