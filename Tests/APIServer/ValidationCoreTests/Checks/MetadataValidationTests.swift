import KubeObject
import Testing
import ValidationCore

@Suite struct MetadataValidationTests {
  private func changed(_ metadata: JSONValue, by fields: String) throws -> JSONValue {
    var result = metadata
    for (key, value) in try #require(json(fields).object) { result[key] = value }
    return result
  }

  @Test func `each fault in new metadata names its field`() throws {
    let table = """
      {"generateName": "a-", "annotations": {"Example.com/a": "any text"}}
      {"name": ""} | metadata.name: Required
      {"name": "a-"} | metadata.name: Invalid
      {"namespace": ""} | metadata.namespace: Required
      {"namespace": "a.b"} | metadata.namespace: Invalid
      {"generation": -1} | metadata.generation: Invalid
      {"labels": {"Example.com/a": "any text"}} | prefix part | a valid label must
      {"finalizers": ["orphan", "foregroundDeletion"]} | cannot be both set
      {"ownerReferences": [{"apiVersion": "a/", "kind": "K", "name": "n"}]} | version must not | uid: Invalid value: "": must not
      {"ownerReferences": [{"apiVersion": "v1", "kind": "Event", "name": "n", "uid": "u"}]} | disallowed
      {"managedFields": [{"operation": "Patch"}]} | metadata.managedFields[0].operation: Invalid
      """
    try expectErrors(table) { fields, errors in
      let metadata = try changed(["name": "a", "namespace": "b"], by: fields)
      MetadataValidation.check(metadata, .dnsSubdomain, isNamespaced: true, &errors)
    }
  }

  @Test func `an object that is being deleted keeps its identity and gains no finalizer`() throws {
    let old: JSONValue = [
      "name": "a", "uid": "u", "resourceVersion": "1", "generation": 2, "finalizers": ["a.io/a"],
      "deletionTimestamp": "2001-01-01T00:00:00Z",
    ]
    let table = """
      {"finalizers": [], "generation": 3}
      {"finalizers": ["a.io/a", "a.io/b"]} | found new finalizers []string{"a.io/b"}
      {"resourceVersion": ""} | must be specified for an update
      {"generation": 1} | must not be decremented
      {"name": "b", "uid": "v"} | metadata.name: Invalid | metadata.uid: Invalid
      {"deletionTimestamp": null} | metadata.deletionTimestamp: Invalid
      """
    try expectErrors(table) { MetadataValidation.checkUpdate(try changed(old, by: $0), old, &$1) }
  }
}
