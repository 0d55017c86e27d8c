internal import KubeObject

/// What a request does, made ready to be held against many rules: hashes of its words.
struct RuleQuestion: Sendable {
  let every = RuleWord.every.mark
  let verb: Int
  let group: Int
  /// With its subresource, as `pods/log`.
  let resource: Int
  /// `*/log`, where there is a subresource; else the resource again.
  let anyResource: Int
  let name: Int
  /// nil for a resource.
  let path: String?

  init(_ attributes: RequestAttributes) {
    verb = RuleWord(attributes.verb).mark
    group = RuleWord(attributes.group).mark
    let sub = attributes.subresource
    resource = RuleWord(sub.isEmpty ? attributes.resource : attributes.resource + "/" + sub).mark
    anyResource = sub.isEmpty ? resource : RuleWord("*/" + sub).mark
    name = RuleWord(attributes.name).mark
    path = attributes.isResource ? nil : attributes.path
  }
}

/// The rules of a role, ready for decisions: the hashes of their words in one flat list, so that hundreds of
/// words are looked at in less than a microsecond. Two words share a hash of 64 bits by chance alone, which
/// is never.
struct RuleSet: Sendable {
  /// For each rule on resources: where the rule ends, where its groups, its resources and its names begin;
  /// then its verbs, groups, resources and names.
  private var words: [Int] = []
  private var paths: [(verb: Int, pattern: String)] = []

  init(_ rules: [PolicyRule]) {
    for rule in rules {
      for path in rule.paths {
        for verb in rule.verbs { paths.append((verb.mark, path.text)) }
      }
      guard !rule.resources.isEmpty else { continue }
      let groups = words.count + 4 + rule.verbs.count
      let resources = groups + rule.groups.count
      let names = resources + rule.resources.count
      words += [names + rule.names.count, groups, resources, names]
      for part in [rule.verbs, rule.groups, rule.resources, rule.names] { words += part.map(\.mark) }
    }
  }

  func allows(_ question: RuleQuestion) -> Bool {
    if let path = question.path {
      return paths.contains {
        ($0.verb == question.verb || $0.verb == question.every) && PolicyRule.covers($0.pattern, path)
      }
    }
    return words.withUnsafeBufferPointer { words in
      func has(_ range: Range<Int>, _ one: Int, _ other: Int) -> Bool {
        for at in range where words[at] == one || words[at] == other || words[at] == question.every {
          return true
        }
        return false
      }
      var at = 0
      while at < words.count {
        let (end, groups, resources, names) = (words[at], words[at + 1], words[at + 2], words[at + 3])
        if has(at + 4..<groups, question.verb, question.verb),
          has(groups..<resources, question.group, question.group),
          has(resources..<names, question.resource, question.anyResource),
          names == end || words[names..<end].contains(question.name)
        {
          return true
        }
        at = end
      }
      return false
    }
  }
}
