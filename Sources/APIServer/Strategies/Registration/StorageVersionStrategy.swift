internal import KubeObject
internal import KubeSchema
internal import ValidationCore

/// StorageVersion and StorageVersionMigration: in which version objects lie in the store, and their
/// rewriting.
enum StorageVersionStrategy {
  static let table: [GroupKind: Strategy] = [
    GroupKind(group: "internal.apiserver.k8s.io", kind: "StorageVersion"): storageVersion,
    GroupKind(group: "storagemigration.k8s.io", kind: "StorageVersionMigration"): migration,
  ]

  private static let storageVersion = Strategy.made { rules in
    rules.nameRule = .pathSegment
    rules.separateStatus(generation: false)
    rules.validateUpdate = { new, old, errors, context in
      if context.subresource == "status" {
        checkVersions(new, &errors)
      } else {
        Checks.unchanged(new["spec"], old["spec"], FieldPath("spec"), &errors)
      }
    }
  }

  private static let migration = Strategy.made { rules in
    rules.separateStatus()
    rules.validate = { object, errors, _ in
      let path = FieldPath("spec").child("resource")
      let (group, name) = (
        object.string(at: "spec", "resource", "group"), object.string(at: "spec", "resource", "resource")
      )
      if name.isEmpty {
        errors.required(path.child("resource"), "resource is required to be set")
      } else {
        Checks.messages(NameRules.dns1035Label(name), of: name, path.child("resource"), &errors)
      }
      if !group.isEmpty { Checks.subdomain(group, path.child("group"), &errors) }
    }
    rules.validateUpdate = { new, old, errors, context in
      if context.subresource == "status" { return checkMigrationStatus(new, old, &errors) }
      let path = FieldPath("spec").child("resource")
      Checks.unchanged(new.at("spec", "resource"), old.at("spec", "resource"), path, &errors)
    }
  }

  /// What a migration has reported cannot be taken back.
  private static func checkMigrationStatus(_ new: JSONValue, _ old: JSONValue, _ errors: inout FieldErrors) {
    let path = FieldPath("status").child("resourceVersion")
    let (version, before) = (
      new.string(at: "status", "resourceVersion"), old.string(at: "status", "resourceVersion")
    )
    if !before.isEmpty, version != before {
      errors.invalid(path, .string(version), Checks.immutable)
    } else if !version.isEmpty, version.hasPrefix("0") || !version.allSatisfy({ $0.isASCII && $0.isNumber }) {
      errors.invalid(path, .string(version), "resource version is not well formed: \(version)")
    }
    func refuse(_ message: String) {
      errors.invalid(FieldPath("status").child("conditions"), new.value(at: "status", "conditions"), message)
    }
    if new.holds("Succeeded"), new.holds("Failed") {
      refuse("Both success and failed conditions cannot be true at the same time")
    }
    for (type, word) in [("Succeeded", "Success"), ("Failed", "Failed")]
    where old.holds(type) && !new.holds(type) {
      refuse("\(word) condition cannot be set to false once it is true")
    }
  }

  private static func checkVersions(_ object: JSONValue, _ errors: inout FieldErrors) {
    let path = FieldPath("status").child("storageVersions")
    var seen: Set<ExactText> = []
    for (index, version) in object.array(at: "status", "storageVersions").enumerated() {
      let path = path.index(index)
      let server = version.string(at: "apiServerID")
      if !seen.insert(ExactText(server)).inserted {
        errors.duplicate(path.child("apiServerID"), .string(server))
      } else {
        Checks.subdomain(server, path.child("apiServerID"), &errors)
      }
      let encoding = version.string(at: "encodingVersion")
      if !version.strings(at: "decodableVersions").contains(encoding) {
        errors.invalid(
          path, version, "decodableVersions must include encodingVersion \(encoding)")
      }
    }
  }
}
