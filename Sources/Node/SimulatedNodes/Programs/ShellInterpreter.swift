/// Works out what a simple command line does, without running anything: how long it takes, how it exits, and
/// which files it creates and removes.
struct ShellInterpreter {
  enum Outcome: Error, Equatable {
    case exits(code: Int)
    case runsForever
    /// It came to something that is not understood here.
    case unknown
  }

  struct FileChange: Equatable {
    var path: String
    var exists: Bool
    /// Since the start of the command.
    var time: Duration
  }

  private static let deepestNesting = 16
  /// Scripts in variables can start each other, and so multiply the work at each level.
  private static let maxShells = 64
  /// About 30 years.
  private static let maxDuration = Duration.seconds(1_000_000_000)

  /// The time that the command takes up to its outcome.
  private(set) var elapsed = Duration.zero
  private(set) var fileChanges: [FileChange] = []
  /// Nil for a variable whose value is not known.
  private let variable: (String) -> String?
  /// Nil for a file of which it is not known.
  private let fileExists: (String) -> Bool?
  private var tokens: ArraySlice<ShellToken> = []
  private var status = 0
  private var exitsOnError = false
  private var depth = 0
  private var shellCount = 0

  init(variable: @escaping (String) -> String?, fileExists: @escaping (String) -> Bool?) {
    self.variable = variable
    self.fileExists = fileExists
  }

  mutating func run(_ arguments: [String]) -> Outcome {
    do {
      return .exits(code: try execute(arguments[...]))
    } catch {
      return error
    }
  }

  // MARK: - Commands

  private mutating func execute(_ command: ArraySlice<String>) throws(Outcome) -> Int {
    let arguments = command.dropFirst()
    switch command.first?.split(separator: "/").last {
    case "true", ":", "echo", "printf", "date", "hostname", "mkdir", "trap": return 0
    case "false": return 1
    case "pause": throw .runsForever
    case "tail" where arguments.contains("-f") || arguments.contains("-F"): throw .runsForever
    case "exit":
      guard let code = arguments.first.map({ Int($0) }) ?? status else { throw .unknown }
      throw .exits(code: code & 255)
    case "sleep":
      try sleep(arguments.first ?? "")
      return 0
    case "set":
      if arguments.contains(where: { $0.hasPrefix("-") && $0.contains("e") }) { exitsOnError = true }
      return 0
    case "touch", "rm":
      for path in arguments where !path.hasPrefix("-") {
        change(path, exists: command.first?.hasSuffix("touch") == true)
      }
      return 0
    case "cat" where arguments.count == 1: return try test(["-e"] + arguments) ? 0 : 1
    case "test": return try test(Array(arguments)) ? 0 : 1
    case "[", "[[": return try test(Array(arguments.dropLast())) ? 0 : 1
    case "exec" where depth < Self.deepestNesting:
      depth += 1
      throw .exits(code: try execute(arguments))
    case "sh", "bash", "ash", "dash": return try shell(arguments)
    default: throw .unknown
    }
  }

  private mutating func shell(_ arguments: ArraySlice<String>) throws(Outcome) -> Int {
    let flags = arguments.prefix { $0.hasPrefix("-") }.joined()
    shellCount += 1
    guard depth < Self.deepestNesting, shellCount <= Self.maxShells, flags.contains("c"),
      let script = arguments.first(where: { !$0.hasPrefix("-") }),
      let inner = ShellTokenizer.tokens(of: script)
    else { throw .unknown }
    let outer = (tokens, exitsOnError, depth)
    defer { (tokens, exitsOnError, depth) = outer }
    (tokens, exitsOnError, depth) = (inner[...], flags.contains("e"), depth + 1)
    do {
      try list(isLive: true)
      guard tokens.isEmpty else { throw Outcome.unknown }
    } catch Outcome.exits(let code) {
      return code
    } catch {
      throw error as? Outcome ?? .unknown
    }
    return status
  }

  private mutating func sleep(_ text: String) throws(Outcome) {
    let units: [Character: Double] = ["s": 1, "m": 60, "h": 3600, "d": 86400]
    let unit = text.last.flatMap { units[$0] }
    guard let number = Double(unit == nil ? text[...] : text.dropLast()), number >= 0 else { throw .unknown }
    let seconds = number * (unit ?? 1)
    guard seconds < (Self.maxDuration - elapsed) / .seconds(1) else { throw .runsForever }
    elapsed += .milliseconds(Int64(seconds * 1000))
  }

  private func test(_ words: [String]) throws(Outcome) -> Bool {
    let isNegated = words.first == "!"
    let words = Array(words.dropFirst(isNegated ? 1 : 0))
    var result: Bool?
    if words.count == 2, ["-e", "-f", "-r"].contains(words[0]) {
      result = fileChanges.last { $0.path == words[1] }?.exists ?? fileExists(words[1])
    } else if words.count == 3, ["=", "==", "!="].contains(words[1]) {
      result = (words[0] == words[2]) == (words[1] != "!=")
    } else if words.count == 3, let left = Int(words[0]), let right = Int(words[2]) {
      let comparisons: [String: (Int, Int) -> Bool] = [
        "-eq": (==), "-ne": (!=), "-lt": (<), "-le": (<=), "-gt": (>), "-ge": (>=),
      ]
      result = comparisons[words[1]]?(left, right)
    }
    guard let result else { throw .unknown }
    return result != isNegated
  }

  private mutating func change(_ path: String, exists: Bool) {
    fileChanges.append(FileChange(path: path, exists: exists, time: elapsed))
  }

  // MARK: - Grammar

  private var keyword: String? {
    guard case .word(let pieces) = tokens.first, pieces.count == 1, case .text(let text) = pieces[0] else {
      return nil
    }
    return text
  }

  /// Reads commands up to a word that ends a list. They take effect only if `isLive`.
  private mutating func list(isLive: Bool, isCondition: Bool = false) throws(Outcome) {
    while true {
      tokens = tokens.drop { $0 == .separator }
      if tokens.isEmpty || ["then", "elif", "else", "fi", "do", "done"].contains(keyword) { return }
      var ranLast = isLive
      try command(isLive: isLive)
      while let link = tokens.first, link == .and || link == .or {
        tokens = tokens.dropFirst().drop { $0 == .separator }
        ranLast = isLive && (status == 0) == (link == .and)
        try command(isLive: ranLast)
      }
      if ranLast, exitsOnError, !isCondition, status != 0 { throw .exits(code: status) }
    }
  }

  private mutating func command(isLive: Bool) throws(Outcome) {
    switch keyword {
    case "if": return try conditional(isLive: isLive)
    case "while":
      tokens.removeFirst()
      let isEndless = ["true", ":"].contains(keyword) && !tokens.contains(.word([.text("break")]))
      throw isLive && isEndless ? .runsForever : .unknown
    default: break
    }
    var words: [String?] = []
    var isFile = false
    let count = tokens.count
    while let token = tokens.first, ![.separator, .and, .or].contains(token) {
      tokens.removeFirst()
      if case .word(let pieces) = token, isLive {
        if !isFile {
          words.append(expand(pieces))
        } else if let path = expand(pieces) {
          change(path, exists: true)
        }
      }
      isFile = token == .redirection
    }
    guard tokens.count < count else { throw .unknown }
    guard isLive else { return }
    // What is printed does not matter.
    if words.first == "echo" { words = ["echo"] }
    guard !words.contains(nil) else { throw .unknown }
    status = try execute(words.compactMap { $0 }[...])
  }

  private mutating func conditional(isLive: Bool) throws(Outcome) {
    guard depth < Self.deepestNesting else { throw .unknown }
    depth += 1
    defer { depth -= 1 }
    var isUndecided = isLive
    repeat {
      tokens.removeFirst()
      try list(isLive: isUndecided, isCondition: true)
      try expect("then")
      let isTaken = isUndecided && status == 0
      if isUndecided { status = 0 }
      try list(isLive: isTaken)
      if isTaken { isUndecided = false }
    } while keyword == "elif"
    if keyword == "else" {
      tokens.removeFirst()
      try list(isLive: isUndecided)
    }
    try expect("fi")
  }

  private mutating func expect(_ word: String) throws(Outcome) {
    guard keyword == word else { throw .unknown }
    tokens.removeFirst()
  }

  // MARK: - Expansion

  private func expand(_ pieces: [ShellToken.Piece]) -> String? {
    var word = ""
    for piece in pieces {
      let text: String? =
        switch piece {
        case .text(let text): text
        case .variable(let name): name == "?" ? "\(status)" : variable(name)
        case .arithmetic(let tokens): calculate(tokens).map { "\($0)" }
        }
      guard let text, word.utf8.count + text.utf8.count <= 4096 else { return nil }
      word += text
    }
    return word
  }

  /// One operation on two integers.
  private func calculate(_ tokens: [ShellToken]) -> Int? {
    let words: [String?] = tokens.map { if case .word(let pieces) = $0 { expand(pieces) } else { nil } }
    func number(_ word: String?) -> Int? {
      word.flatMap { Int32($0) ?? variable($0).flatMap { Int32($0) } }.map(Int.init)
    }
    guard words.count == 3, let left = number(words[0]), let right = number(words[2]) else { return nil }
    switch words[1] {
    case "+": return left + right
    case "-": return left - right
    case "*": return left * right
    case "/" where right != 0: return left / right
    case "%" where right != 0: return left % right
    default: return nil
    }
  }
}
