internal import Admission
internal import CustomResources
internal import KubeDiscovery
internal import KubeObject
internal import KubeRules
internal import KubeSchema

/// The server's hand on an object, and what makes it invalid: by the rules of a built-in kind, or by the
/// definition of a custom one.
final class ObjectRules: Sendable {
  private let kind: GroupVersionKind
  private let custom: CustomVersion?
  private let plain: KindRules

  init(_ served: ServedResource) {
    kind = served.storedAs
    custom = served.custom
    plain = KindRules.of(served.storedAs)
  }

  var allowsCreateOnUpdate: Bool { custom == nil && plain.allowsCreateOnUpdate }
  var allowsUnconditionalUpdate: Bool { custom == nil && plain.allowsUnconditionalUpdate }

  func prepareForCreate(_ object: inout JSONValue, _ context: RuleContext) {
    Preparation.create(&object, context)
    custom?.prepareForCreate(&object)
  }

  func prepareForUpdate(_ new: inout JSONValue, _ old: JSONValue, _ context: RuleContext) {
    Preparation.update(&new, old, context)
    custom?.prepareForUpdate(&new, old, subresource: context.subresource)
  }

  func errors(ofNew object: JSONValue, isNamespaced: Bool, _ context: RuleContext) throws(APIStatus)
    -> [FieldError]
  {
    if let custom { return custom.validateCreate(object) }
    let errors = Validation.create(object, isNamespaced: isNamespaced, context)
    return errors.isEmpty && isDefinition ? try DefinitionCheck.errors(in: object, old: nil) : errors
  }

  func errors(of new: JSONValue, old: JSONValue, _ context: RuleContext) throws(APIStatus) -> [FieldError] {
    if let custom { return custom.validateUpdate(new, old, subresource: context.subresource) }
    let errors = Validation.update(new, old, context)
    return errors.isEmpty && isDefinition ? try DefinitionCheck.errors(in: new, old: old) : errors
  }

  private var isDefinition: Bool { kind.kind == "CustomResourceDefinition" }

  func warnings(_ new: JSONValue, _ old: JSONValue?) -> [String] {
    custom?.warnings(new, old) ?? plain.warnings(new, old) + Unenforced.warnings(new, of: kind)
  }
}
