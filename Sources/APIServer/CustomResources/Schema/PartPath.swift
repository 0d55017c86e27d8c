internal import KubeObject

/// Where in an object a walk is. A text is made of it only for what is told of.
struct PartPath {
  private enum Step {
    case field(String)
    /// Of a map's entry, where messages tell it from a member.
    case key(String)
    case index(Int)
  }

  private var steps: [Step] = []

  mutating func enter(field: String) { steps.append(.field(field)) }
  mutating func enter(key: String) { steps.append(.key(key)) }
  mutating func enter(index: Int) { steps.append(.index(index)) }
  mutating func leave() { steps.removeLast() }

  /// `spec.rules[0].host`; empty for the whole.
  var text: String {
    var text = ""
    for step in steps {
      switch step {
      case .field(let name): text += text.isEmpty ? name : "." + name
      case .key(let name): text += "[\(name)]"
      case .index(let index): text += "[\(index)]"
      }
    }
    return text
  }

  /// Upstream calls the whole object `<nil>`.
  var field: FieldPath {
    let text = text
    return FieldPath(text.isEmpty ? "<nil>" : text)
  }
}
