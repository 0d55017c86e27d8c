import KubeObject
import KubeSchema

/// Objects as a cluster has them: with what defaults, the scheduler, the kubelet and the record of writers add.
struct KubeSample {
  let kind: GroupVersionKind
  let type: TypeID
  let object: JSONValue
  let json: [UInt8]
  let tape: JSONTape
  /// The message, without the envelope around it.
  let protobuf: [UInt8]

  private init(_ kind: GroupVersionKind, _ text: String) throws {
    guard let type = Schema.shared.type(of: kind) else { throw CodecError("there is no \(kind)") }
    self.kind = kind
    self.type = type
    object = try JSONValue.parse(Array(text.utf8))
    json = object.encoded()
    tape = try JSONTape(json)
    protobuf = try Protobuf.encode(object, as: type)
  }

  /// A node's sign of life, renewed every ten seconds: the object that is written the most.
  static func lease() throws -> KubeSample {
    try KubeSample(
      GroupVersionKind(group: "coordination.k8s.io", version: "v1", kind: "Lease"),
      """
      {"kind": "Lease", "apiVersion": "coordination.k8s.io/v1",
       "metadata": {"name": "worker-17", "namespace": "kube-node-lease", \(identity),
        "ownerReferences": [{"apiVersion": "v1", "kind": "Node", "name": "worker-17", "uid": "\(uid)"}],
        "managedFields": [\(writer("kubelet", "coordination.k8s.io/v1", leaseFields))]},
       "spec": {"holderIdentity": "worker-17", "leaseDurationSeconds": 40,
        "renewTime": "2026-03-04T05:06:07.123456Z"}}
      """)
  }

  /// About 7 KB: three containers that run.
  static func pod() throws -> KubeSample {
    try KubeSample(
      GroupVersionKind(group: "", version: "v1", kind: "Pod"),
      """
      {"kind": "Pod", "apiVersion": "v1",
       "metadata": {"name": "web-5d4f8c7b9-x2x7k", "generateName": "web-5d4f8c7b9-", "namespace": "shop",
        \(identity), "labels": {"app": "web", "pod-template-hash": "5d4f8c7b9", "tier": "front"},
        "annotations": {"prometheus.io/scrape": "true", "prometheus.io/port": "9090"},
        "ownerReferences": [{"apiVersion": "apps/v1", "kind": "ReplicaSet", "name": "web-5d4f8c7b9",
         "uid": "\(uid)", "controller": true, "blockOwnerDeletion": true}],
        "managedFields": [\(writer("kube-controller-manager", "v1", podFields)),
         \(writer("kubelet", "v1", statusFields, subresource: "status"))]},
       "spec": {"volumes": [{"name": "config", "configMap": {"name": "web-config", "defaultMode": 420}},
         {"name": "kube-api-access-9l2zp", "projected": {"defaultMode": 420, "sources": [
          {"serviceAccountToken": {"expirationSeconds": 3607, "path": "token"}},
          {"configMap": {"name": "kube-root-ca.crt", "items": [{"key": "ca.crt", "path": "ca.crt"}]}},
          {"downwardAPI": {"items": [{"path": "namespace",
            "fieldRef": {"apiVersion": "v1", "fieldPath": "metadata.namespace"}}]}}]}}],
        "containers": [\(container("web", port: 8080)), \(container("proxy", port: 15001)),
         \(container("metrics", port: 9090))],
        "restartPolicy": "Always", "terminationGracePeriodSeconds": 30, "dnsPolicy": "ClusterFirst",
        "serviceAccountName": "default", "serviceAccount": "default", "nodeName": "worker-17",
        "securityContext": {"runAsNonRoot": true, "runAsUser": 1000}, "schedulerName": "default-scheduler",
        "tolerations": [\(toleration("not-ready")), \(toleration("unreachable"))],
        "priority": 0, "enableServiceLinks": true, "preemptionPolicy": "PreemptLowerPriority"},
       "status": {"phase": "Running", "conditions": [\(conditions)], "hostIP": "10.0.3.17",
        "hostIPs": [{"ip": "10.0.3.17"}], "podIP": "10.244.17.31", "podIPs": [{"ip": "10.244.17.31"}],
        "startTime": "\(time)", "containerStatuses": [\(status("metrics")),
         \(status("proxy")), \(status("web"))],
        "qosClass": "Burstable"}}
      """)
  }

  private static let uid = "6f1c2f0e-6d0a-4b5e-9a51-0f7f6b7d2c11"
  private static let time = "2026-03-04T05:06:07Z"
  private static let identity = """
    "uid": "\(uid)", "resourceVersion": "184467", "creationTimestamp": "\(time)"
    """

  private static func container(_ name: String, port: Int) -> String {
    """
    {"name": "\(name)", "image": "registry.example.com/shop/\(name):1.27.3",
     "ports": [{"name": "http", "containerPort": \(port), "protocol": "TCP"}],
     "env": [{"name": "LOG_LEVEL", "value": "info"},
      {"name": "POD_IP", "valueFrom": {"fieldRef": {"apiVersion": "v1", "fieldPath": "status.podIP"}}}],
     "resources": {"limits": {"memory": "256Mi"}, "requests": {"cpu": "100m", "memory": "128Mi"}},
     "volumeMounts": [{"name": "config", "readOnly": true, "mountPath": "/etc/web"},
      {"name": "kube-api-access-9l2zp", "readOnly": true,
       "mountPath": "/var/run/secrets/kubernetes.io/serviceaccount"}],
     "readinessProbe": {"httpGet": {"path": "/ready", "port": "http", "scheme": "HTTP"},
      "timeoutSeconds": 1, "periodSeconds": 10, "successThreshold": 1, "failureThreshold": 3},
     "terminationMessagePath": "/dev/termination-log", "terminationMessagePolicy": "File",
     "imagePullPolicy": "IfNotPresent"}
    """
  }

  private static func toleration(_ taint: String) -> String {
    """
    {"key": "node.kubernetes.io/\(taint)", "operator": "Exists", "effect": "NoExecute",
     "tolerationSeconds": 300}
    """
  }

  private static let conditions = [
    "PodReadyToStartContainers", "Initialized", "Ready", "ContainersReady", "PodScheduled",
  ].map {
    """
    {"type": "\($0)", "status": "True", "lastProbeTime": null, "lastTransitionTime": "\(time)"}
    """
  }.joined(separator: ",")

  private static func status(_ name: String) -> String {
    """
    {"name": "\(name)", "state": {"running": {"startedAt": "\(time)"}}, "lastState": {}, "ready": true,
     "restartCount": 0, "image": "registry.example.com/shop/\(name):1.27.3",
     "imageID": "registry.example.com/shop/\(name)@sha256:\(String(repeating: "0a1b2c3d", count: 8))",
     "containerID": "containerd://\(String(repeating: "4e5f6071", count: 8))", "started": true}
    """
  }

  private static func writer(
    _ name: String, _ version: String, _ fields: String, subresource: String = ""
  ) -> String {
    """
    {"manager": "\(name)", "operation": "Update", "apiVersion": "\(version)", "time": "\(time)",
     "fieldsType": "FieldsV1", "fieldsV1": \(fields)\(subresource.isEmpty ? "" : ",\"subresource\": \"status\"")}
    """
  }

  private static let leaseFields = """
    {"f:metadata": {"f:ownerReferences": {".": {}, "k:{\\"uid\\":\\"\(uid)\\"}": {}}},
     "f:spec": {"f:holderIdentity": {}, "f:leaseDurationSeconds": {}, "f:renewTime": {}}}
    """

  private static let podFields = """
    {"f:metadata": {"f:generateName": {}, "f:labels": {".": {}, "f:app": {}, "f:pod-template-hash": {}}},
     "f:spec": {"f:containers": {"k:{\\"name\\":\\"web\\"}": {".": {}, "f:image": {}, "f:name": {}, "f:env": {},
       "f:ports": {".": {}, "k:{\\"containerPort\\":8080,\\"protocol\\":\\"TCP\\"}": {".": {}, "f:name": {}}},
       "f:resources": {".": {}, "f:limits": {}, "f:requests": {}}, "f:terminationMessagePath": {}}},
      "f:dnsPolicy": {}, "f:enableServiceLinks": {}, "f:restartPolicy": {}, "f:schedulerName": {}}}
    """

  private static let statusFields = """
    {"f:status": {"f:conditions": {"k:{\\"type\\":\\"Ready\\"}": {".": {}, "f:lastTransitionTime": {},
       "f:status": {}, "f:type": {}}}, "f:containerStatuses": {}, "f:hostIP": {}, "f:phase": {}, "f:podIP": {},
      "f:podIPs": {".": {}, "k:{\\"ip\\":\\"10.244.17.31\\"}": {".": {}, "f:ip": {}}}, "f:startTime": {}}}
    """
}
