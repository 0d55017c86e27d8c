internal import KubeObject

/// The volume by which a pod's containers can talk to the API server: a token, the authority to trust, the
/// namespace.
enum ServiceAccountVolume {
  private static let path = "/var/run/secrets/kubernetes.io/serviceaccount"
  private static let prefix = "kube-api-access-"
  /// Without vowels and what looks like them, so that no words come out.
  private static let letters = Array("bcdfghjklmnpqrstvwxz2456789".utf8)
  private static let mountTemplate: JSONValue = ["name": "", "readOnly": true, "mountPath": .string(path)]

  /// Mounts it into each container that has nothing at its place.
  static func mount(into pod: inout JSONValue, random: (Int) -> Int) {
    let volumes = pod.array(at: "spec", "volumes")
    let present = volumes.lazy.map { $0.string(at: "name") }.first { $0.hasPrefix(prefix) }
    let name =
      present ?? prefix + String(decoding: (0..<5).map { _ in letters[random(letters.count)] }, as: UTF8.self)
    var mount = mountTemplate
    mount["name"] = .string(name)
    var isNeeded = false
    for list in ["initContainers", "containers"] {
      var containers = pod.array(at: "spec", list)
      var isChanged = false
      for index in containers.indices {
        let mounts = containers[index].array(at: "volumeMounts")
        if mounts.contains(where: { $0.string(at: "mountPath") == path }) { continue }
        containers[index]["volumeMounts"] = .array(mounts + [mount])
        isChanged = true
      }
      guard isChanged else { continue }
      isNeeded = true
      pod.set("spec", list, to: .array(containers))
    }
    if isNeeded, present == nil { pod.set("spec", "volumes", to: .array(volumes + [volume(name)])) }
  }

  private static func volume(_ name: String) -> JSONValue {
    ["name": .string(name), "projected": projection]
  }

  /// All pods share this tree.
  private static let projection: JSONValue = [
    "sources": [
      // Seven seconds over an hour: by that upstream knows the tokens that may live on for old clients.
      ["serviceAccountToken": ["expirationSeconds": 3607, "path": "token"]],
      ["configMap": ["name": "kube-root-ca.crt", "items": [["key": "ca.crt", "path": "ca.crt"]]]],
      [
        "downwardAPI": [
          "items": [
            ["path": "namespace", "fieldRef": ["apiVersion": "v1", "fieldPath": "metadata.namespace"]]
          ]
        ]
      ],
    ],
    "defaultMode": 420,
  ]
}
