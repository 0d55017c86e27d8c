package import KubeObject

/// The other API versions of an object whose fields have different paths in each. A manager's fields are
/// recorded in the version that it wrote, so changes are compared with them in that version.
package struct OtherVersions {
  package typealias Converted = (object: JSONValue, schema: any MergeSchema)

  let convert: (JSONValue, _ apiVersion: String) -> Converted?
  let exists: (_ apiVersion: String) -> Bool

  /// - convert: returns nil if it can't convert. Paths are then taken to be the same in both versions.
  /// - exists: the managers of a version that does not are forgotten.
  package init(
    convert: @escaping (JSONValue, _ apiVersion: String) -> Converted?,
    exists: @escaping (_ apiVersion: String) -> Bool = { _ in true }
  ) {
    self.convert = convert
    self.exists = exists
  }

  /// Returns how `old` and `new` differ in each of `versions` but the one that they are in.
  func comparisons(_ old: JSONValue, _ new: JSONValue, in versions: [String]) -> [String: FieldComparison] {
    var result: [String: FieldComparison] = [:]
    guard old != new else { return result }
    for version in Set(versions).sorted() where version != new.apiVersion {
      guard let before = convert(old, version), let after = convert(new, version) else { continue }
      result[version] = FieldComparison(before.object, after.object, after.schema)
    }
    return result
  }

  /// Returns the paths that fields of `version` have in the version of `object`: those that change if the
  /// fields are removed.
  func translated(
    _ fields: FieldSet, from version: String, in object: JSONValue, _ schema: any MergeSchema
  ) -> FieldSet {
    guard version != object.apiVersion, let (other, otherSchema) = convert(object, version) else {
      return fields
    }
    let rest = FieldWalk.fields(of: other, otherSchema).difference(fields)
    let reduced = FieldMerge.pruned(other, otherSchema, last: fields, owned: [rest])
    guard let without = convert(reduced, object.apiVersion) else { return fields }
    let comparison = FieldComparison(without.object, object, schema)
    return comparison.added.union(comparison.modified)
  }
}
