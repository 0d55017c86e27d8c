package import KubeObject

/// The checks of metadata, the same for every kind, custom ones included.
package enum MetadataValidation {
  package static func check(
    _ metadata: JSONValue, _ rule: NameRule, isNamespaced: Bool, at path: FieldPath = FieldPath("metadata"),
    _ errors: inout FieldErrors
  ) {
    let prefix = metadata.string(at: "generateName")
    if !prefix.isEmpty {
      Checks.messages(rule.messages(prefix, isPrefix: true), of: prefix, path.child("generateName"), &errors)
    }
    let name = metadata.string(at: "name")
    if name.isEmpty {
      errors.required(path.child("name"), "name or generateName is required")
    } else {
      Checks.messages(rule.messages(name), of: name, path.child("name"), &errors)
    }
    let namespace = metadata.string(at: "namespace")
    if !isNamespaced {
      if !namespace.isEmpty { errors.forbidden(path.child("namespace"), "not allowed on this type") }
    } else if namespace.isEmpty {
      errors.required(path.child("namespace"), "")
    } else {
      Checks.dnsLabel(namespace, path.child("namespace"), &errors)
    }
    Checks.notNegative(metadata.int64(at: "generation"), path.child("generation"), &errors)
    checkCollections(metadata, path, &errors)
  }

  package static func checkUpdate(
    _ new: JSONValue, _ old: JSONValue, at path: FieldPath = FieldPath("metadata"),
    _ errors: inout FieldErrors
  ) {
    if old.hasValue(at: "deletionTimestamp") {
      let before = Set(old.strings(at: "finalizers").map(ExactText.init))
      let added = new.strings(at: "finalizers").filter { !before.contains(ExactText($0)) }.sortedUnique()
      if !added.isEmpty {
        let list = added.map { "\"\($0)\"" }.joined(separator: ", ")
        errors.forbidden(
          path.child("finalizers"),
          "no new finalizers can be added if the object is being deleted, found new finalizers []string{\(list)}"
        )
      }
    }
    if new.string(at: "resourceVersion").isEmpty {
      errors.invalid(
        path.child("resourceVersion"), new["resourceVersion"] ?? "", "must be specified for an update")
    }
    if new.int64(at: "generation") < old.int64(at: "generation") {
      errors.invalid(
        path.child("generation"), .integer(new.int64(at: "generation")), "must not be decremented")
    }
    let fixed = [
      "name", "namespace", "uid", "creationTimestamp", "deletionTimestamp", "deletionGracePeriodSeconds",
    ]
    for name in fixed { Checks.unchanged(new[name], old[name], path.child(name), &errors) }
    checkCollections(new, path, &errors)
  }

  private static func checkCollections(_ metadata: JSONValue, _ path: FieldPath, _ errors: inout FieldErrors)
  {
    if let labels = metadata["labels"] { Checks.labels(labels.stringFields, path.child("labels"), &errors) }
    if let annotations = metadata["annotations"] {
      checkAnnotations(annotations.stringFields, path.child("annotations"), &errors)
    }
    if let owners = metadata["ownerReferences"] {
      checkOwners(owners.array ?? [], path.child("ownerReferences"), &errors)
    }
    if let names = metadata["finalizers"] {
      checkFinalizers(names.stringElements, path.child("finalizers"), &errors)
    }
    checkManagers(metadata.array(at: "managedFields"), path.child("managedFields"), &errors)
  }

  /// Finalizers of built-in kinds have a domain, but for the three that the server itself knows.
  package static func checkFinalizerNames(
    _ metadata: JSONValue, at path: FieldPath = FieldPath("metadata"), _ errors: inout FieldErrors
  ) {
    for (index, name) in metadata.strings(at: "finalizers").enumerated()
    where !name.utf8.contains(UInt8(ascii: "/"))
      && !["kubernetes", "orphan", "foregroundDeletion"].contains(name)
    {
      errors.invalid(
        path.child("finalizers").index(index), .string(name),
        "name is neither a standard finalizer name nor is it fully qualified")
    }
  }

  package static func checkAnnotations(
    _ annotations: [(key: String, value: String)], _ path: FieldPath, _ errors: inout FieldErrors
  ) {
    var size = 0
    for (key, value) in annotations {
      for message in NameRules.qualifiedName(key.lowercased()) { errors.invalid(path, .string(key), message) }
      size += key.utf8.count + value.utf8.count
    }
    if size > JSONValue.annotationsLimit { errors.tooLong(path, "", JSONValue.annotationsLimit) }
  }

  private static func checkOwners(_ owners: [JSONValue], _ path: FieldPath, _ errors: inout FieldErrors) {
    var controller: String?
    for owner in owners {
      let apiVersion = owner.string(at: "apiVersion")
      let version = apiVersion.split(separator: "/", omittingEmptySubsequences: false).last ?? ""
      if version.isEmpty {
        errors.invalid(path.child("apiVersion"), .string(apiVersion), "version must not be empty")
      }
      for field in ["kind", "name", "uid"] where owner.string(at: field).isEmpty {
        errors.invalid(path.child(field), "", "must not be empty")
      }
      if apiVersion == "v1" && owner.string(at: "kind") == "Event" {
        errors.invalid(path, owner, "/v1, Kind=Event is disallowed from being an owner")
      }
      guard owner.bool(at: "controller") else { continue }
      if let controller {
        return errors.invalid(
          path, .array(owners),
          "Only one reference can have Controller set to true. Found \"true\" in references for \(controller) and "
            + owner.string(at: "name"))
      } else {
        controller = owner.string(at: "name")
      }
    }
  }

  private static func checkFinalizers(_ names: [String], _ path: FieldPath, _ errors: inout FieldErrors) {
    for name in names { Checks.qualifiedName(name, path, &errors) }
    if names.contains("orphan") && names.contains("foregroundDeletion") {
      errors.invalid(
        path, .array(names.map { .string($0) }),
        "finalizer orphan and foregroundDeletion cannot be both set")
    }
  }

  private static func checkManagers(_ entries: [JSONValue], _ path: FieldPath, _ errors: inout FieldErrors) {
    for (index, entry) in entries.enumerated() {
      let path = path.index(index)
      let operation = entry.string(at: "operation")
      if operation != "Apply" && operation != "Update" {
        errors.invalid(path.child("operation"), .string(operation), "must be `Apply` or `Update`")
      }
      let type = entry.string(at: "fieldsType")
      if !type.isEmpty && type != "FieldsV1" {
        errors.invalid(path.child("fieldsType"), .string(type), "must be `FieldsV1`")
      }
      let manager = entry.string(at: "manager")
      if manager.utf8.count > 128 { errors.tooLong(path.child("manager"), .string(manager), 128) }
      let subresource = entry.string(at: "subresource")
      if subresource.utf8.count > 256 { errors.tooLong(path.child("subresource"), .string(subresource), 256) }
    }
  }
}
