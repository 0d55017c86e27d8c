/// A pattern as steps of an automaton that is in many places at once (Thompson's construction), so that no
/// text makes it go back.
struct RegexProgram: Sendable {
  enum Step: Sendable {
    case character(set: Int, next: Int)
    case either(Int, Int)
    case check(RegexAssertion, next: Int)
    case match
  }

  /// What stands before a place, as far as checks ask for it.
  struct Before: OptionSet, Hashable, Sendable {
    let rawValue: UInt8
    static let begin = Before(rawValue: 1)
    static let newline = Before(rawValue: 2)
    static let word = Before(rawValue: 4)
  }

  private(set) var steps: [Step] = [.match]
  private(set) var start = 0
  let classes: ScalarClasses
  /// The sets of word characters and of the newline, behind those of the pattern; without checks nobody asks.
  private var wordSet = 0
  private var asksBefore = false

  private static let maxSteps = 10_000

  init(_ pattern: RegexNode, of text: String) throws(RegexError) {
    var builder = Builder(text: text)
    start = try builder.add(pattern, next: 0)
    steps = builder.steps
    wordSet = builder.sets.count
    asksBefore = builder.asksBefore
    guard let classes = ScalarClasses(builder.sets + (asksBefore ? [.word, .newline] : [])) else {
      throw RegexError("expression too large", text)
    }
    self.classes = classes
  }

  /// Builds from the end, each part knowing where to go on.
  private struct Builder {
    let text: String
    var steps: [Step] = [.match]
    var sets: [ScalarSet] = []
    var asksBefore = false
    private var numbers: [ScalarSet: Int] = [:]

    init(text: String) { self.text = text }

    /// Where the part begins.
    mutating func add(_ node: RegexNode, next: Int) throws(RegexError) -> Int {
      switch node {
      case .set(let set): return try step(.character(set: number(set), next: next))
      case .check(let check):
        if check != .textBegin, check != .textEnd { asksBefore = true }
        return try step(.check(check, next: next))
      case .sequence(let parts):
        var next = next
        for part in parts.reversed() { next = try add(part, next: next) }
        return next
      case .choice(let branches):
        var result: Int?
        for branch in branches.reversed() {
          let begin = try add(branch, next: next)
          if let other = result { result = try step(.either(begin, other)) } else { result = begin }
        }
        return result ?? next
      case .repetition(let part, let min, let max):
        var begin = next
        if let max {
          for _ in 0..<Swift.max(max - min, 0) {
            begin = try step(.either(add(part, next: begin), next))
          }
        } else {
          begin = try step(.match)
          steps[begin] = .either(try add(part, next: begin), next)
        }
        for _ in 0..<min { begin = try add(part, next: begin) }
        return begin
      }
    }

    private mutating func step(_ step: Step) throws(RegexError) -> Int {
      guard steps.count < RegexProgram.maxSteps else { throw RegexError("expression too large", text) }
      steps.append(step)
      return steps.count - 1
    }

    private mutating func number(_ set: ScalarSet) -> Int {
      if let known = numbers[set] { return known }
      sets.append(set)
      numbers[set] = sets.count - 1
      return sets.count - 1
    }
  }
}

extension RegexProgram {
  /// Which steps were taken at a place; used again for each.
  struct Visits {
    private var marks: [Int]
    private var round = 0
    /// All steps so far.
    private(set) var work = 0

    init(_ program: RegexProgram) { marks = [Int](repeating: 0, count: program.steps.count) }

    mutating func begin() { round += 1 }

    mutating func isNew(_ step: Int) -> Bool {
      guard marks[step] != round else { return false }
      marks[step] = round
      work += 1
      return true
    }
  }

  /// Goes over a character, given by its class; over the text's end where that is `classes.count`. The steps
  /// to go on from, in order; nil when a match ends before the character. A match may begin at each place.
  func advance(_ places: [Int], _ before: Before, over next: Int, _ visits: inout Visits) -> [Int]? {
    visits.begin()
    var open = places
    open.append(start)
    var result: [Int] = []
    while let place = open.popLast() {
      guard visits.isNew(place) else { continue }
      switch steps[place] {
      case .match: return nil
      case .either(let one, let other):
        open.append(other)
        open.append(one)
      case .check(let check, let onward):
        if holds(check, before, next) { open.append(onward) }
      case .character(let set, let onward):
        if next < classes.count, classes.contains(set, next) { result.append(onward) }
      }
    }
    guard result.count > 1 else { return result }
    result.sort()
    var last = -1
    result.removeAll { place in
      defer { last = place }
      return place == last
    }
    return result
  }

  private func holds(_ check: RegexAssertion, _ before: Before, _ next: Int) -> Bool {
    let isEnd = next == classes.count
    switch check {
    case .textBegin: return before.contains(.begin)
    case .textEnd: return isEnd
    case .lineBegin: return before.contains(.begin) || before.contains(.newline)
    case .lineEnd: return isEnd || classes.contains(wordSet + 1, next)
    case .wordEdge, .noWordEdge:
      let isWord = !isEnd && classes.contains(wordSet, next)
      return (isWord != before.contains(.word)) == (check == .wordEdge)
    }
  }

  /// What a character is to the place behind it.
  func before(after scalarClass: Int) -> Before {
    guard asksBefore else { return [] }
    var result: Before = []
    if classes.contains(wordSet, scalarClass) { result.insert(.word) }
    if classes.contains(wordSet + 1, scalarClass) { result.insert(.newline) }
    return result
  }

  /// For patterns whose table would be too large: each character costs at most as many steps as the program
  /// has.
  func matches(_ text: String) -> Bool {
    var visits = Visits(self)
    var places: [Int] = []
    var before: Before = .begin
    for scalar in text.unicodeScalars {
      let next = classes[scalar]
      guard let onward = advance(places, before, over: next, &visits) else { return true }
      places = onward
      before = self.before(after: next)
    }
    return advance(places, before, over: classes.count, &visits) == nil
  }
}
