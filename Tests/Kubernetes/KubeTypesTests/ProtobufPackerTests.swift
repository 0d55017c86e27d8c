import KubeObject
import KubeSchema
import KubeTypes
import Testing

@Suite struct ProtobufPackerTests {
  /// An object with every field set, to zero values or to others. Types that hold JSON text are left out.
  private func sample(_ type: ValueType, isZero: Bool, depth: Int = 0) -> JSONValue? {
    switch type {
    case .string: return isZero ? "" : "text"
    case .bytes: return isZero ? "" : "AAEC"
    case .boolean: return .bool(!isZero)
    case .int32, .int64: return isZero ? 0 : -7
    case .quantity: return isZero ? "0" : "100m"
    case .intOrString: return isZero ? 0 : "25%"
    case .time: return isZero ? .null : "2030-01-02T03:04:05Z"
    case .microTime: return isZero ? .null : "2030-01-02T03:04:05.000006Z"
    case .array(let element): return sample(element, isZero: isZero, depth: depth).map { [$0] }
    case .map(let element):
      return sample(element, isZero: isZero, depth: depth).map { ["name": $0, "other": $0] }
    case .object(let id) where depth < 8:
      var object = JSONObject()
      for field in Schema.shared[id].fields {
        object[field.name] = sample(field.type, isZero: isZero, depth: depth + 1)
      }
      return .object(object)
    default: return nil
    }
  }

  @Test(arguments: ["pods", "nodes", "services", "secrets", "leases", "statefulsets", "controllerrevisions"])
  func `packing gives what decoding gives`(name: String) throws {
    let resource = try #require(Schema.shared.resources.first { $0.resource == name })
    let kind = GroupVersionKind(group: resource.group, version: resource.version, kind: resource.kind)
    var samples = [true, false].compactMap { sample(.object(resource.type), isZero: $0) } + [[:]]
    if name == "controllerrevisions" { samples.append(["data": ["spec": 1]]) }

    for object in samples {
      let bytes = try Protobuf.encode(object, as: resource.type)[...]
      var expected = try Protobuf.decode(bytes, as: resource.type)
      expected["kind"] = .string(kind.kind)
      expected["apiVersion"] = .string(kind.apiVersion)
      expected.remove("metadata", "managedFields")

      let packed = try PackedObject(protobuf: bytes, as: resource.type, kind: kind, omitting: .managedFields)

      #expect(packed.json == expected)
    }
  }
}
