internal import ComponentConfig
internal import KubeObject

/// Refuses a kubeconfig of which a part would be ignored. Unlike in client-go, that includes unknown fields: a misspelt
/// `certificate-authority` would mean trust in every public CA.
///
/// Entries are checked when they are used, because a user's file also describes other clusters.
enum KubeConfigCheck {
  static func document(_ bytes: [UInt8], path: String) throws(KubeConfigError) -> JSONValue {
    do throws(ConfigurationFieldError) {
      let root = try ConfigurationField(file: bytes, hasSecrets: true, limits: .stored)
      try fields(
        root, strings: ["apiVersion", "kind", "current-context"],
        others: ["clusters", "users", "contexts", "preferences", "metadata"])
      for kind in ["cluster", "user", "context"] {
        var names: Set<ExactText> = []
        for entry in try root[kind + "s"].elements() {
          try entry.allow(["name", kind])
          guard names.insert(ExactText(try entry["name"].string() ?? "")).inserted else {
            throw entry["name"].failure("an earlier \(kind) has the same name; remove one")
          }
        }
      }
      return root.value
    } catch {
      throw KubeConfigError("error loading config file \"\(path)\": \(error)")
    }
  }

  static func check(context: JSONValue, _ name: String) throws(KubeConfigError) {
    try entry(context, "context", name) {
      try fields($0, strings: ["cluster", "user", "namespace"], others: [])
    }
  }

  static func check(cluster: JSONValue, _ name: String) throws(KubeConfigError) {
    try entry(cluster, "cluster", name) { cluster in
      try fields(
        cluster,
        strings: [
          "server", "tls-server-name", "certificate-authority", "certificate-authority-data", "proxy-url",
        ],
        others: ["insecure-skip-tls-verify", "disable-compression", "api-version"])
      let insecure = cluster["insecure-skip-tls-verify"]
      if try insecure.bool() == true, has(cluster, "certificate-authority") {
        throw insecure.failure("must not be set together with certificate-authority")
      }
    }
  }

  static func check(user: JSONValue, _ name: String) throws(KubeConfigError) {
    try entry(user, "user", name) { user in
      try fields(
        user,
        strings: [
          "client-certificate", "client-certificate-data", "client-key", "client-key-data", "token",
          "tokenFile",
          "username", "password", "as", "as-uid",
        ], others: ["as-groups", "as-user-extra", "exec", "auth-provider"])
      if has(user, "client-certificate"), !has(user, "client-key") {
        throw user["client-key"].failure("is required with client-certificate")
      }
      let groups = try user["as-groups"].strings()
      let extra = try user["as-user-extra"].members().map { try $0.field.strings() }
      if !has(user, "as"), has(user, "as-uid") || !groups.isEmpty || !extra.isEmpty {
        throw user["as"].failure("is required with as-uid, as-groups and as-user-extra")
      }
    }
  }

  private static func entry(
    _ value: JSONValue, _ kind: String, _ name: String, _ check: (ConfigurationField) throws -> Void
  ) throws(KubeConfigError) {
    do {
      try check(ConfigurationField(value: value, hasSecrets: true))
    } catch {
      throw KubeConfigError("\(kind) \(goQuoted(name)): \(error)")
    }
  }

  private static func fields(_ field: ConfigurationField, strings: [String], others: [String])
    throws(ConfigurationFieldError)
  {
    try field.allow(strings + others + ["extensions"])
    for key in strings { _ = try field[key].string() }
  }

  private static func has(_ field: ConfigurationField, _ key: String) -> Bool {
    !field.value.string(at: key).isEmpty || !field.value.string(at: key + "-data").isEmpty
  }
}
