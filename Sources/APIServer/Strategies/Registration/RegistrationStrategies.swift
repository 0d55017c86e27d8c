internal import KubeObject
internal import KubeSchema
internal import ValidationCore

/// The strategies of the kinds that extend the API server: APIService, webhook configurations and admission policies.
enum RegistrationStrategies {
  static let table: [GroupKind: Strategy] = [
    GroupKind(group: "apiregistration.k8s.io", kind: "APIService"): APIServiceStrategy.strategy,
    GroupKind(group: admission, kind: "MutatingWebhookConfiguration"): webhooks(mutating: true),
    GroupKind(group: admission, kind: "ValidatingWebhookConfiguration"): webhooks(mutating: false),
    GroupKind(group: admission, kind: "ValidatingAdmissionPolicy"): AdmissionPolicyStrategies.policy(
      mutating: false),
    GroupKind(group: admission, kind: "MutatingAdmissionPolicy"): AdmissionPolicyStrategies.policy(
      mutating: true),
    GroupKind(group: admission, kind: "ValidatingAdmissionPolicyBinding"): AdmissionPolicyStrategies.binding(
      mutating: false),
    GroupKind(group: admission, kind: "MutatingAdmissionPolicyBinding"): AdmissionPolicyStrategies.binding(
      mutating: true),
  ]
  private static let admission = "admissionregistration.k8s.io"

  private static func webhooks(mutating: Bool) -> Strategy {
    Strategy.made { rules in
      rules.allowsUnconditionalUpdate = false
      rules.hasGeneration = true
      rules.defaults = { WebhookValidation.fillDefaults(&$0, mutating: mutating) }
      rules.prepareForCreate = { object, _ in object.set("metadata", "generation", to: 1) }
      rules.prepareForUpdate = { new, old, _ in
        let generation = old.int64(at: "metadata", "generation")
        let changed = !JSONValue.areEquivalent(new["webhooks"], old["webhooks"])
        new.set("metadata", "generation", to: .integer(changed ? generation &+ 1 : generation))
      }
      rules.validate = { object, errors, _ in WebhookValidation.check(object, mutating: mutating, &errors) }
      rules.validateUpdate = { new, old, errors, _ in
        WebhookValidation.check(new, old: old, mutating: mutating, &errors)
      }
    }
  }
}
