internal import KubeObject

/// A service account may allow its pods no other secrets than those that it lists.
enum MountableSecrets {
  static func isLimited(_ account: JSONValue) -> Bool {
    let value = account.annotations["kubernetes.io/enforce-mountable-secrets"]?.string ?? ""
    return ["1", "t", "T", "true", "TRUE", "True"].contains(value)
  }

  /// Why a pod may not run under the account; nil where it may.
  static func obstacle(_ pod: JSONValue, _ account: JSONValue, onlyEphemeral: Bool) -> String? {
    let allowed = Set(account.array(at: "secrets").map { ExactText($0.string(at: "name")) })
    func isForbidden(_ name: String) -> Bool { !allowed.contains(ExactText(name)) }
    func refusal(_ what: String, _ secret: String) -> String {
      "\(what)secret.secretName=\"\(secret)\" is not allowed because service account \(account.name) "
        + "does not reference that secret"
    }
    if !onlyEphemeral {
      for volume in pod.array(at: "spec", "volumes") where volume.hasValue(at: "secret") {
        let secret = volume.string(at: "secret", "secretName")
        if isForbidden(secret) { return refusal("volume with ", secret) }
      }
    }
    let lists = [("initContainers", "init container"), ("containers", "container")]
    for (list, word) in onlyEphemeral ? [("ephemeralContainers", "ephemeral container")] : lists {
      for container in pod.array(at: "spec", list) {
        let who = "\(word) \(container.string(at: "name")) with"
        for variable in container.array(at: "env") where variable.hasValue(at: "valueFrom", "secretKeyRef") {
          let secret = variable.string(at: "valueFrom", "secretKeyRef", "name")
          if isForbidden(secret) {
            return refusal("\(who) envVar \(variable.string(at: "name")) referencing ", secret)
          }
        }
        for source in container.array(at: "envFrom") where source.hasValue(at: "secretRef") {
          let secret = source.string(at: "secretRef", "name")
          if isForbidden(secret) { return refusal("\(who) envFrom referencing ", secret) }
        }
      }
    }
    return onlyEphemeral ? nil : pullObstacle(pod, account)
  }

  private static func pullObstacle(_ pod: JSONValue, _ account: JSONValue) -> String? {
    let allowed = Set(account.array(at: "imagePullSecrets").map { ExactText($0.string(at: "name")) })
    for (index, secret) in pod.array(at: "spec", "imagePullSecrets").enumerated() {
      let name = secret.string(at: "name")
      if !allowed.contains(ExactText(name)) {
        return "imagePullSecrets[\(index)].name=\"\(name)\" is not allowed because service account "
          + "\(account.name) does not reference that imagePullSecret"
      }
    }
    return nil
  }
}
