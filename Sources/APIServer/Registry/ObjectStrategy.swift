internal import Catalog
internal import CustomResources
internal import KubeAccess
internal import KubeObject
internal import KubePatch
internal import KubeSchema
internal import Strategies
internal import ValidationCore

/// Prepares and validates objects, by the strategy of a built-in kind or by the CRD of a custom one.
final class ObjectStrategy: Sendable {
  private let kind: GroupVersionKind
  private let custom: CustomVersion?
  private let builtIn: Strategy
  private let unusedFields: UnusedFields
  private let hasStatus: Bool

  init(_ served: ServedResource) {
    kind = served.storedAs
    custom = served.custom
    builtIn = Strategy.of(served.storedAs)
    unusedFields = UnusedFields(served.storedAs)
    hasStatus = served.subresource("status") != nil
  }

  var allowsCreateOnUpdate: Bool { custom == nil && builtIn.allowsCreateOnUpdate }
  var allowsUnconditionalUpdate: Bool { custom == nil && builtIn.allowsUnconditionalUpdate }

  func prepareForCreate(_ object: inout JSONValue, _ context: StrategyContext) {
    Preparation.create(&object, context)
    custom?.prepareForCreate(&object)
  }

  func prepareForUpdate(_ new: inout JSONValue, _ old: JSONValue, _ context: StrategyContext) {
    Preparation.update(&new, old, context)
    custom?.prepareForUpdate(&new, old, subresource: context.subresource)
  }

  /// Returns the fields that a write may own. A write to the resource owns none of the status, and a write to
  /// the status subresource owns none of the spec.
  func owned(_ fields: FieldSet, subresource: String) -> FieldSet {
    let fields = custom == nil ? builtIn.resetFields(fields, subresource) : fields
    return switch subresource {
    case "" where hasStatus: fields.without(["status"])
    case "status" where custom != nil: fields.without(["metadata", "spec"])
    case "status", "approval": fields.without(["spec"])
    default: fields
    }
  }

  func errors(ofNew object: JSONValue, isNamespaced: Bool, _ context: StrategyContext) throws(APIStatus)
    -> [FieldError]
  {
    if let custom { return custom.validateCreate(object) }
    let errors = Validation.create(object, isNamespaced: isNamespaced, context)
    guard errors.isEmpty, kind.isCRD else { return errors }
    return try CRDCompiledSchemaCheck.errors(in: object, old: nil) { RequestWork.hasEnded }
  }

  func errors(of new: JSONValue, old: JSONValue, _ context: StrategyContext) throws(APIStatus) -> [FieldError]
  {
    if let custom {
      return custom.validateUpdate(new, old, subresource: context.subresource) {
        RequestNotes.current?.warn($0)
      }
    }
    let errors = Validation.update(new, old, context)
    guard errors.isEmpty, kind.isCRD else { return errors }
    return try CRDCompiledSchemaCheck.errors(in: new, old: old) { RequestWork.hasEnded }
  }

  func warnings(_ new: JSONValue, _ old: JSONValue?) -> [String] {
    if let custom { return custom.warnings(new, old) }
    return builtIn.warnings(new, old) + unusedFields.warnings(new, old)
  }
}

/// These compare the group too, because a custom kind may have the name of a built-in one.
extension GroupVersionKind {
  var isEvent: Bool { kind == "Event" && (group.isEmpty || group == "events.k8s.io") }
  var isCRD: Bool { kind == "CustomResourceDefinition" && group == "apiextensions.k8s.io" }
}
