internal import Archive
internal import BackupFile
internal import Host
internal import KubeObject
internal import MachineState

/// What makes a trial restore harmless to its original, which still runs.
///
/// A trial is another cluster with the same objects. It has its own CAs, so no machine of either accepts one of the
/// other. That leaves what needs no certificate: addresses on the link, the archive, and whatever pods and webhooks
/// reach. The store is edited before its first start, so that no controller or kubelet acts on the original's state.
enum TrialIsolation {
  /// A namespace with this label runs pods.
  static let label = "tern.dev/trial-pods"
  private static let policyName = "tern-trial"
  /// The API server needs these to read the data. Other flags may name the original's stores, pools or audit servers.
  private static let keptFlags = ["--etcd-prefix", "--encryption-provider-config"]

  static func settings(from manifest: BackupManifest) -> ClusterSettings {
    var settings = manifest.settings
    settings.name += "-trial"
    (settings.floatingAddress, settings.externalEndpoint, settings.loadBalancerPool) = (nil, nil, nil)
    (settings.apiNames, settings.nodeLoadBalancers, settings.podsOnMasters) = ([], true, .auto)
    settings.flags = SharedFlags()
    settings.flags[.apiserver] = keptFlags.compactMap { name in
      manifest.apiServerFlag(name).map { "\(name)=\($0)" }
    }
    return settings
  }

  /// Without the lineage, the original's archive refuses the trial as another cluster.
  static func droppedPrefixes(under prefix: String) -> [String] {
    let objects = [
      "minions/", "csinodes/", "leases/", "masterleases/", "pods/", "volumeattachments/",
      "mutatingwebhookconfigurations/", "validatingwebhookconfigurations/",
      "configmaps/kube-public/cluster-info",
      "configmaps/kube-system/extension-apiserver-authentication", "secrets/kube-system/bootstrap-token-",
    ]
    return [SharedKeys.caRecordKey, ArchiveRecords.lineageKey, ArchiveStatus.key]
      + objects.map { "\(prefix)/\($0)" }
  }

  /// The objects that `isolated` changes.
  static func editedPrefixes(under prefix: String) -> [String] {
    [prefix + "/services/specs/", prefix + "/persistentvolumes/"]
  }

  /// A node announces the addresses in a Service's status, and a driver deletes the volume of a deleted claim.
  static func isolated(_ value: [UInt8], key: [UInt8], codec: SnapshotCodec) throws -> [UInt8] {
    guard var object = try codec.decode(value, key: key) else {
      throw CommandFailure(
        "a trial must edit \(String(decoding: key, as: UTF8.self)), which only a KMS plugin can read")
    }
    if object.kind == "Service" {
      object["status"] = ["loadBalancer": [:]]
    } else {
      object.set("spec", "persistentVolumeReclaimPolicy", to: "Retain")
    }
    return try codec.encode(object, key: key)
  }

  /// An admission policy and its binding. A taint would not do, because DaemonSets tolerate any.
  static func podBan(codec: SnapshotCodec, now: Timestamp, uid: () -> String) throws -> [(
    key: String, value: [UInt8]
  )] {
    func lacking(_ label: String) -> JSONValue {
      ["matchExpressions": [["key": .string(label), "operator": "DoesNotExist"]]]
    }
    let rule: JSONValue = [
      "apiGroups": [""], "apiVersions": ["v1"], "operations": ["CREATE"], "resources": ["pods"], "scope": "*",
    ]
    let message = "this cluster is a trial restore, and runs pods only in namespaces with the label \(label)"
    let constraints: JSONValue = [
      "matchPolicy": "Equivalent", "resourceRules": [rule], "namespaceSelector": lacking(label),
      // The helper pods of the class local-path touch only their own machine.
      "objectSelector": lacking(WellKnownKey.localPathVolume),
    ]
    let policy: JSONValue = [
      "failurePolicy": "Fail", "matchConstraints": constraints,
      "validations": [["expression": "false", "reason": "Forbidden", "message": .string(message)]],
    ]
    let binding: JSONValue = ["policyName": .string(policyName), "validationActions": ["Deny"]]
    let objects = [
      ("validatingadmissionpolicies", "ValidatingAdmissionPolicy", policy),
      ("validatingadmissionpolicybindings", "ValidatingAdmissionPolicyBinding", binding),
    ]
    return try objects.map { resource, kind, spec in
      let metadata: JSONValue = [
        "name": .string(policyName), "uid": .string(uid()), "generation": 1,
        "creationTimestamp": .string(now.text),
      ]
      let object: JSONValue = [
        "apiVersion": "admissionregistration.k8s.io/v1", "kind": .string(kind), "metadata": metadata,
        "spec": spec,
      ]
      let key = "\(codec.prefix)/\(resource)/\(policyName)"
      return (key, try codec.encode(object, key: Array(key.utf8)))
    }
  }
}
