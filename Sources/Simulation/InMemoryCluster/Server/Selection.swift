internal import KubeObject

/// The label and field selectors of a list or a watch. A field's name is taken for its path in the object.
struct Selection {
  private let labels: LabelSelector
  let fields: FieldSelector

  init(labels: String, fields: String) throws(APIStatus) {
    do throws(SelectorError) {
      self.labels = try LabelSelector.parse(labels)
      self.fields = try FieldSelector.parse(fields)
    } catch {
      throw .badRequest(error.message)
    }
  }

  func matches(_ version: ObjectVersion) -> Bool {
    if labels.isEverything, fields.isEverything { return true }
    let object = version.json
    let own = object.labels
    return labels.matches { own[$0]?.string }
      && fields.matches { name in
        let value = object.optionalValue(atPath: name.split(separator: ".").map(String.init))
        return value.map { $0.string ?? $0.text } ?? (Self.booleans.contains(name) ? "false" : "")
      }
  }

  private static let booleans = ["spec.unschedulable", "spec.hostNetwork"]
}
