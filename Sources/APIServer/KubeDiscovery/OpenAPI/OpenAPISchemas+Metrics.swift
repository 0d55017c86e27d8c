internal import KubeObject
internal import KubeSchema

extension OpenAPISchemas {
  /// Returns the schema of NodeMetrics, PodMetrics or their lists, which the tables of types lack.
  mutating func metricsSchema(of kind: GroupVersionKind) -> JSONValue {
    let string: JSONValue = ["type": "string"]
    var description = Descriptions.list(kind.kind)
    var fields: JSONObject = [:]
    var common = [("apiVersion", string), ("kind", string)]
    if description != nil {
      let item = GroupVersionKind(
        group: kind.group, version: kind.version, kind: String(kind.kind.dropLast(4)))
      common.append(("metadata", reference(meta: "ListMeta")))
      common.append(("items", ["type": "array", "items": reference(item)]))
    } else {
      common.append(("metadata", reference(meta: "ObjectMeta")))
      let (time, amounts) = (value(.time), value(.map(.quantity)))
      let usage = described(amounts, "The cpu in cores, and the working set of memory in bytes.")
      fields["timestamp"] = described(time, "When the sample was taken.")
      fields["window"] = described(string, "The nominal period over which the use of CPU is averaged.")
      if kind.kind == "NodeMetrics" {
        description = "The CPU and memory that a node uses now, as `kubectl top node` shows them."
        fields["usage"] = usage
      } else {
        description = "The CPU and memory that a pod uses now, as `kubectl top pod` shows them."
        let properties: JSONValue = ["name": described(string, "The container's name."), "usage": usage]
        let container: JSONValue = ["type": "object", "properties": properties]
        fields["containers"] = described(
          ["type": "array", "items": container], "One sample for each running container.")
      }
    }
    for (name, schema) in common {
      fields[name] = described(schema, Descriptions.commonField(name, of: kind.kind))
    }
    let schema: JSONValue = [
      "type": "object", "properties": .object(fields),
      "x-kubernetes-group-version-kind": [OpenAPIOperation.kind(kind)],
    ]
    return described(schema, description)
  }
}
