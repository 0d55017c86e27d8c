internal import KubeObject
internal import ValidationCore

/// The strategies of admission policies and their bindings. Who may name which parameters is checked in admission.
enum AdmissionPolicyStrategies {
  static func policy(mutating: Bool) -> Strategy {
    Strategy.made { rules in
      rules.allowsUnconditionalUpdate = false
      rules.separateStatus(statusKeepsMetadata: true)
      rules.defaults = { object in
        object.setDefault("spec", [:])
        object.updateIfPresent("spec") { spec in
          spec.setDefault("failurePolicy", "Fail")
          spec.updateIfPresent("matchConstraints") { WebhookValidation.fillMatch(&$0) }
        }
      }
      rules.validate = { object, errors, _ in
        AdmissionPolicyValidation.check(object, mutating: mutating, &errors)
      }
      rules.validateUpdate = { new, old, errors, context in
        if context.subresource == "status" {
          checkTypeChecking(new.value(at: "status", "typeChecking"), &errors)
        } else if new["spec"] != old["spec"] {
          AdmissionPolicyValidation.check(new, mutating: mutating, &errors)
        }
      }
    }
  }

  static func binding(mutating: Bool) -> Strategy {
    Strategy.made { rules in
      rules.allowsUnconditionalUpdate = false
      rules.separateStatus()
      rules.defaults = { object in
        object.updateIfPresent("spec") { spec in
          spec.updateIfPresent("matchResources") { WebhookValidation.fillMatch(&$0) }
        }
      }
      rules.validateBoth { PolicyBindingValidation.check($0, mutating: mutating, &$1) }
    }
  }

  private static func checkTypeChecking(_ typeChecking: JSONValue, _ errors: inout FieldErrors) {
    let path = FieldPath("status").child("typeChecking", "expressionWarnings")
    for (index, warning) in typeChecking.array(at: "expressionWarnings").enumerated() {
      for field in ["warning", "fieldRef"] where warning.isEmpty(at: field) {
        errors.required(path.index(index).child(field), "")
      }
    }
  }
}
