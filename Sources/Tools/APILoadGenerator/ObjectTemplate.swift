import Host
import KubeObject

/// An object of which a load creates copies that differ only in their names.
package struct ObjectTemplate: Sendable {
  let path: String
  /// The JSON after the name.
  private let tail: [UInt8]

  package init(file: String, path: String) throws {
    let bytes = try SmallFile.read(file)
    guard var fields = (try? YAML.parse(bytes))?.object else {
      throw CommandFailure("\(file): expected one object in JSON or YAML")
    }
    var metadata = fields["metadata"]?.object ?? JSONObject()
    metadata["name"] = nil
    fields["metadata"] = nil
    // What follows the opening brace of an object, once another member precedes it.
    func rest(_ object: JSONObject) -> String {
      (object.isEmpty ? "" : ",") + JSONValue.object(object).text.dropFirst()
    }
    self.path = path
    tail = Array(("\"" + rest(metadata) + rest(fields)).utf8)
  }

  func body(named name: String) -> [UInt8] { Array(#"{"metadata":{"name":"\#(name)"#.utf8) + tail }
}
