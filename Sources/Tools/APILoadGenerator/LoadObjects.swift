/// The bodies that the workloads send, as JSON.
enum LoadObjects {
  static func named(_ name: String) -> [UInt8] {
    Array(#"{"metadata":{"name":"\#(name)"},"data":{"key":"value"}}"#.utf8)
  }

  static func lease(_ name: String, _ version: String, _ count: Int) -> [UInt8] {
    let time =
      "2026-01-01T00:00:\(count / 1000 % 60 / 10)\(count / 1000 % 10).\(String(count % 1000 + 1000).dropFirst())000Z"
    return Array(
      """
      {"apiVersion":"coordination.k8s.io/v1","kind":"Lease","metadata":{"name":"\(name)","namespace":"bench",\
      "resourceVersion":"\(version)"},"spec":{"holderIdentity":"\(name)","leaseDurationSeconds":40,\
      "renewTime":"\(time)"}}
      """.utf8)
  }

  static func pod(_ name: String, _ number: Int) -> [UInt8] {
    Array(
      """
      {"metadata":{"name":"\(name)","labels":{"app":"bench","number":"\(number)"}},"spec":{"containers":[\
      {"name":"main","image":"registry.example/bench:1.2.3","args":["--number","\(number)"],"resources":{"limits":\
      {"cpu":"100m","memory":"64Mi"}},"ports":[{"containerPort":8080}],"env":[{"name":"A","value":"B"}]}]}}
      """.utf8)
  }

  /// A kubelet's strategic merge patch, in which the pod's readiness changes with each `count`.
  static func statusPatch(_ count: Int) -> [UInt8] {
    let isReady = count.isMultiple(of: 2)
    let (ready, time) = (isReady ? "True" : "False", "2026-01-01T00:00:0\(count % 10)Z")
    return Array(
      """
      {"status":{"$setElementOrder/conditions":[{"type":"Ready"},{"type":"ContainersReady"}],"conditions":[\
      {"type":"Ready","status":"\(ready)","lastTransitionTime":"\(time)"},\
      {"type":"ContainersReady","status":"\(ready)","lastTransitionTime":"\(time)"}],"containerStatuses":[\
      {"name":"main","containerID":"containerd://0123456789abcdef","image":"registry.example/bench:1.2.3",\
      "imageID":"registry.example/bench@sha256:0123456789abcdef","lastState":{},"ready":\(isReady),\
      "restartCount":0,"started":true,"state":{"running":{"startedAt":"2026-01-01T00:00:00Z"}}}],\
      "hostIP":"192.0.2.7","phase":"Running","podIP":"10.0.0.7","startTime":"2026-01-01T00:00:00Z"}}
      """.utf8)
  }

  /// Its image changes with each `count`. It has no replicas, so that no controller makes pods of it.
  static func deployment(_ name: String, _ count: Int) -> [UInt8] {
    Array(
      """
      {"apiVersion":"apps/v1","kind":"Deployment","metadata":{"name":"\(name)","labels":{"app":"\(name)"}},\
      "spec":{"replicas":0,"selector":{"matchLabels":{"app":"\(name)"}},"template":{"metadata":{"labels":\
      {"app":"\(name)"}},"spec":{"containers":[{"name":"main","image":"registry.example/bench:1.2.\(count)",\
      "resources":{"limits":{"cpu":"100m","memory":"64Mi"}},"ports":[{"containerPort":8080}],\
      "env":[{"name":"A","value":"B"}]}]}}}}
      """.utf8)
  }

  static func binding(_ pod: String) -> [UInt8] {
    Array(#"{"metadata":{"name":"\#(pod)"},"target":{"kind":"Node","name":"bench"}}"#.utf8)
  }

  static func event(_ pod: String) -> [UInt8] {
    Array(
      """
      {"metadata":{"name":"\(pod).scheduled"},"involvedObject":{"apiVersion":"v1","kind":"Pod",\
      "namespace":"bench","name":"\(pod)"},"reason":"Scheduled","message":"Assigned bench/\(pod) to bench",\
      "source":{"component":"bench"},"firstTimestamp":"2026-01-01T00:00:00Z",\
      "lastTimestamp":"2026-01-01T00:00:00Z","count":1,"type":"Normal"}
      """.utf8)
  }
}
