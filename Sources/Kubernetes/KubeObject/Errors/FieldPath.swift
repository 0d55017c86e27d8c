/// The way to a field, as messages name it: `spec.containers[0].name`, `metadata.labels[key]`.
///
/// Validation makes one for each field that it looks at and shows hardly any, so the text is made when asked.
package struct FieldPath: Sendable, Hashable, CustomStringConvertible {
  private indirect enum Steps: Sendable {
    case root(String)
    case child(Steps, String)
    case index(Steps, Int)
    case key(Steps, String)

    func write(into text: inout String) {
      switch self {
      case .root(let name): text += name
      case .child(let before, let name):
        before.write(into: &text)
        text += (text.isEmpty ? "" : ".") + shortened(name)
      case .index(let before, let index):
        before.write(into: &text)
        text += "[\(index)]"
      case .key(let before, let key):
        before.write(into: &text)
        text += "[\(shortened(key))]"
      }
    }
  }

  private let steps: Steps

  package init(_ root: String) { steps = .root(root) }

  private init(steps: Steps) { self.steps = steps }

  package var description: String {
    var text = ""
    steps.write(into: &text)
    return text
  }

  package func child(_ name: String) -> FieldPath { FieldPath(steps: .child(steps, name)) }

  package func child(_ name: String, _ more: String...) -> FieldPath {
    more.reduce(child(name)) { $0.child($1) }
  }

  package func index(_ index: Int) -> FieldPath { FieldPath(steps: .index(steps, index)) }

  package func key(_ key: String) -> FieldPath { FieldPath(steps: .key(steps, key)) }

  package static func == (one: FieldPath, other: FieldPath) -> Bool { one.description == other.description }

  package func hash(into hasher: inout Hasher) { hasher.combine(description) }
}

/// A client's name of a member, as a step in paths that are told back to it: many of them may repeat it.
package func shortened(_ name: String) -> String {
  name.utf8.count <= 512 ? name : String(decoding: name.utf8.prefix(512), as: UTF8.self) + "..."
}
