internal import KubeAccess
internal import KubeObject
internal import KubeSchema

/// The class that is used where none is named.
enum DefaultClass {
  /// Of several that are marked the newest counts.
  static func find(
    _ resource: GroupResource, marks: [String], _ reader: any ObjectReader
  ) async throws(APIStatus) -> String? {
    let marked = try await reader.objects(resource, namespace: "").filter { object in
      marks.contains { object.annotations[$0]?.string == "true" }
    }
    let newest = marked.max { one, other in
      let (mine, others) = (
        one.string(at: "metadata", "creationTimestamp"), other.string(at: "metadata", "creationTimestamp")
      )
      return mine == others ? one.name > other.name : mine < others
    }
    return newest?.name
  }
}
