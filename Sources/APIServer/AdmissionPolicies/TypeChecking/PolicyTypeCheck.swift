internal import AdmissionExpressions
internal import CEL
package import Catalog
internal import CustomResources
package import KubeObject
internal import KubeSchema
internal import ValidationRules

/// Checks the validations of a policy against the schemas of the kinds that it matches. The result is advice in the
/// policy's status: at run time, objects have no static type.
package enum PolicyTypeCheck {
  private static let maxKinds = 10

  package static func isDue(_ policy: JSONValue) -> Bool {
    policy.int64(at: "metadata", "generation") > policy.int64(at: "status", "observedGeneration")
  }

  /// Returns the policy with the result in its status.
  package static func checked(_ policy: JSONValue, _ catalog: ServedCatalog) -> JSONValue {
    let spec = policy.value(at: "spec")
    let params: CELType = GroupVersionKind(paramKindOf: spec).flatMap(catalog.resource(of:)).map(type) ?? .dyn
    let compilers: [(kind: GroupVersionKind, compiler: AdmissionCompiler)] = resources(spec, catalog).map {
      ($0.kind, AdmissionCompiler(spec: spec, object: type(of: $0), params: params))
    }
    var warnings: [JSONValue] = []
    for (index, validation) in spec.array(at: "validations").enumerated() {
      for field in ["expression", "messageExpression"] where !validation.isEmpty(at: field) {
        let findings: [String] = compilers.compactMap { kind, compiler in
          let failure = compiler.compile(validation.string(at: field), as: .variable).failure
          guard case .invalid(let error) = failure else { return nil }
          return "\(kind.group)/\(kind.version), Kind=\(kind.kind): \(error)\n"
        }
        guard !findings.isEmpty else { continue }
        let (place, text) = ("spec.validations[\(index)].\(field)", findings.joined(separator: "\n"))
        warnings.append(["fieldRef": .string(place), "warning": .string(text)])
      }
    }
    var result = policy
    result.set("status", "observedGeneration", to: policy.value(at: "metadata", "generation"))
    result.set(
      "status", "typeChecking", to: warnings.isEmpty ? [:] : ["expressionWarnings": .array(warnings)])
    return result
  }

  /// Returns the resources that the policy's rules name without a wildcard.
  private static func resources(_ spec: JSONValue, _ catalog: ServedCatalog) -> [ServedResource] {
    let rules = spec.array(at: "matchConstraints", "resourceRules")
    let all: [ServedResource] = catalog.groups.flatMap(\.versions).flatMap(\.resources)
    let named = all.filter { served in
      rules.contains { rule in
        rule.strings(at: "apiGroups").contains(served.name.group)
          && rule.strings(at: "apiVersions").contains(served.name.version)
          && rule.strings(at: "resources").contains(served.name.resource)
      }
    }
    func order(_ kind: GroupVersionKind) -> (String, String, String) { (kind.group, kind.version, kind.kind) }
    return Array(named.sorted { order($0.kind) < order($1.kind) }.prefix(maxKinds))
  }

  private static func type(of served: ServedResource) -> CELType {
    switch served.shape {
    case .builtIn(let id): return BuiltInTypes.object(id).type
    case .custom(let version):
      guard let root = SchemaRules.type(of: version.schema.source)?.object else { return .dyn }
      // A CRD's own rules see only the name of an object, but policies see all of its metadata.
      let metadata = Schema.shared.type(named: "io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta")
      let fields: [ObjectType.Field] = [
        ObjectType.Field("metadata", metadata.map(BuiltInTypes.object) ?? .dyn)
      ]
      return .object(ObjectType(served.kind.kind, fields: fields, otherField: { root.field($0) }))
    }
  }
}
