/// A program worked out beforehand: each set of places it can be in at once is one state, and a character
/// leads from one to another. Most patterns that schemas have need a few dozen.
struct RegexTable: Sendable {
  /// For each state, the next one by class and at the text's end.
  private var transitions: [Int16] = []
  private let width: Int
  private let classes: ScalarClasses

  private static let matched: Int16 = -1
  private static let maxStates = 1000
  private static let maxTransitions = 16_000
  private static let maxWork = 400_000

  private struct State: Hashable {
    let places: [Int]
    let before: RegexProgram.Before
  }

  /// nil for a pattern that needs too many states, as some small ones do.
  init?(_ program: RegexProgram) {
    classes = program.classes
    width = classes.count + 1
    var visits = RegexProgram.Visits(program)
    var states = [State(places: [], before: .begin)]
    var numbers = [states[0]: Int16(0)]
    var at = 0
    while at < states.count {
      let state = states[at]
      for next in 0..<width {
        guard let places = program.advance(state.places, state.before, over: next, &visits) else {
          transitions.append(Self.matched)
          continue
        }
        let onward = State(places: places, before: next < classes.count ? program.before(after: next) : [])
        if let known = numbers[onward] {
          transitions.append(known)
        } else if next == classes.count {
          transitions.append(0)
        } else {
          guard states.count < Self.maxStates else { return nil }
          numbers[onward] = Int16(states.count)
          transitions.append(Int16(states.count))
          states.append(onward)
        }
      }
      at += 1
      if transitions.count > Self.maxTransitions || visits.work > Self.maxWork { return nil }
    }
  }

  func matches(_ text: String) -> Bool {
    var state = 0
    for scalar in text.unicodeScalars {
      let next = transitions[state * width + classes[scalar]]
      if next == Self.matched { return true }
      state = Int(next)
    }
    return transitions[state * width + width - 1] == Self.matched
  }
}
