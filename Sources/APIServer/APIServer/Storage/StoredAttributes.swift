internal import Catalog
internal import CustomResources
internal import KubeObject
internal import KubeSchema
internal import KubeStorage
internal import WatchCache

/// Reads what objects are selected by from the bytes in the store, without making objects of them.
struct StoredAttributes: Sendable {
  let served: ServedResource
  let fields: [SelectableFields.Field]
  var readsLabels = true

  /// By which most watchers of pods, the kubelets, choose theirs.
  var indexedField: String? {
    fields.contains { $0.name == "status.nominatedNodeName" } ? "spec.nodeName" : nil
  }

  /// Reads the indexed field alone, which the cache needs of every write.
  var indexedOnly: StoredAttributes {
    StoredAttributes(served: served, fields: fields.filter { $0.name == indexedField }, readsLabels: false)
  }

  /// nil for what can't be read.
  func read(_ stored: StoredObject) -> ObjectAttributes? {
    let scope = ObjectScope(served, key: stored.key)
    guard !scope.name.isEmpty else { return nil }
    var attributes = ObjectAttributes(namespace: scope.namespace, name: scope.name)
    guard (stored.value.first == UInt8(ascii: "{") ? readJSON : readProtobuf)(stored.value, &attributes)
    else {
      return nil
    }
    for field in fields {
      guard let fallback = field.fallback, attributes.fields[field.name] == "" else { continue }
      attributes.fields[field.name] = attributes.fields[fallback]
    }
    return attributes
  }

  private func readProtobuf(_ bytes: [UInt8], _ attributes: inout ObjectAttributes) -> Bool {
    guard let envelope = try? Protobuf.open(bytes, likely: served.storedAs),
      let type = Schema.shared.type(of: envelope.kind)
    else {
      return false
    }
    let object = ProtobufView(bytes[envelope.raw], type)
    guard let metadata = object["metadata"] else { return false }
    if readsLabels {
      for (key, value) in metadata.pairs("labels") { attributes.labels[key] = value }
    }
    for field in fields where !field.path.isEmpty {
      var view: ProtobufView? = object
      for step in field.path.dropLast() { view = view?[step] }
      guard let last = field.path.last, let view else {
        attributes.fields[field.name] = field.absent
        continue
      }
      if let number = view.number(last) {
        attributes.fields[field.name] =
          field.absent == "false" ? (number == 0 ? "false" : "true") : String(number)
      } else {
        let text = view.text(last)
        attributes.fields[field.name] = text.isEmpty ? field.absent : text
      }
    }
    return true
  }

  private func readJSON(_ bytes: [UInt8], _ attributes: inout ObjectAttributes) -> Bool {
    guard let tape = try? JSONTape(bytes, limits: .stored), let metadata = tape.root["metadata"] else {
      return false
    }
    for (key, value) in metadata["labels"]?.members ?? [] { attributes.labels[key] = value.string ?? "" }
    var absent: [SelectableFields.Field] = []
    for field in fields where !field.path.isEmpty {
      var node: JSONNode? = tape.root
      for step in field.path { node = node?[step] }
      attributes.fields[field.name] = node.map(Self.text) ?? field.absent
      if case .none = node { absent.append(field) }
    }
    readDefaults(absent, bytes, &attributes)
    return true
  }

  /// A CRD may have got defaults after the object was written. Clients see them, and select by them.
  private func readDefaults(
    _ absent: [SelectableFields.Field], _ bytes: [UInt8], _ attributes: inout ObjectAttributes
  ) {
    guard let custom = served.custom, absent.contains(where: { custom.mayDefault($0.path) }),
      var object = try? JSONValue.parse(bytes, limits: .stored)
    else { return }
    custom.restore(&object)
    for field in absent {
      var found: JSONValue? = object
      for step in field.path { found = found?[step] }
      guard let value = found else { continue }
      attributes.fields[field.name] = value.string ?? value.text
    }
  }

  private static func text(_ node: JSONNode) -> String {
    node.kind == .null ? "" : node.string ?? String(decoding: node.rawBytes, as: UTF8.self)
  }
}
