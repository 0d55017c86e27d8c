internal import Catalog
internal import KubeAccess
internal import KubeObject
internal import KubeSchema

/// Gives each pod a service account that exists, with the account's pull secrets and a volume that holds its
/// token.
struct ServiceAccountAdmission: AdmissionPlugin {
  let reader: any ObjectReader
  let random: @Sendable (Int) -> Int
  let pause: Duration

  var resources: [GroupResource]? { [.pods] }

  func mutate(_ pod: inout JSONValue, _ request: AdmissionRequest) async throws(APIStatus) {
    guard request.isCreation else { return }
    // The kubelet deletes mirror pods that say something else than its files.
    if pod.isMirrorPod { return try checkMirror(pod, request) }
    if pod.string(at: "spec", "serviceAccountName").isEmpty {
      pod.set("spec", "serviceAccountName", to: "default")
      pod.set("spec", "serviceAccount", to: "default")
    }
    let account = try await account(of: pod, request)
    let mounts =
      pod.optionalValue(at: "spec", "automountServiceAccountToken")?.bool
      ?? account["automountServiceAccountToken"]?.bool
    if mounts ?? true { ServiceAccountVolume.mount(into: &pod, random: random) }
    if pod.array(at: "spec", "imagePullSecrets").isEmpty {
      let secrets = account.array(at: "imagePullSecrets").map {
        JSONValue.object(["name": .string($0.string(at: "name"))])
      }
      if !secrets.isEmpty { pod.set("spec", "imagePullSecrets", to: .array(secrets)) }
    }
  }

  func validate(_ object: JSONValue?, _ request: AdmissionRequest) async throws(APIStatus) {
    guard let pod = object else { return }
    let isDebugging = request.operation == .update && request.scope.subresource == "ephemeralcontainers"
    guard request.isCreation || isDebugging else { return }
    if pod.isMirrorPod, request.isCreation { return try checkMirror(pod, request) }
    if pod.string(at: "spec", "serviceAccountName").isEmpty {
      throw request.forbidden(
        pod, "no service account specified for pod \(request.scope.namespace)/\(pod.name)")
    }
    let account = try await account(of: pod, request)
    guard MountableSecrets.isLimited(account) else { return }
    if let why = MountableSecrets.obstacle(pod, account, onlyEphemeral: isDebugging) {
      throw request.forbidden(pod, why)
    }
  }

  private func checkMirror(_ pod: JSONValue, _ request: AdmissionRequest) throws(APIStatus) {
    if !pod.string(at: "spec", "serviceAccountName").isEmpty {
      throw request.forbidden(pod, "a mirror pod may not reference service accounts")
    }
    if PodReferences.hasSecrets(pod) {
      throw request.forbidden(pod, "a mirror pod may not reference secrets")
    }
    let projects = pod.array(at: "spec", "volumes").contains { volume in
      volume.array(at: "projected", "sources").contains { $0.hasValue(at: "serviceAccountToken") }
    }
    if projects {
      throw request.forbidden(pod, "a mirror pod may not use ServiceAccountToken volume projections")
    }
  }

  private func account(
    of pod: JSONValue, _ request: AdmissionRequest
  ) async throws(APIStatus) -> JSONValue {
    let namespace = request.scope.namespace
    let name = pod.string(at: "spec", "serviceAccountName")
    let why: String
    do throws(APIStatus) {
      if let found = try await find(name, namespace) { return found }
      why = "serviceaccount \(goQuoted(name)) not found"
    } catch {
      why = error.message
    }
    throw request.forbidden(pod, "error looking up service account \(namespace)/\(name): \(why)")
  }

  /// A controller makes the account "default" of a namespace a moment after the namespace: it is worth a
  /// wait.
  private func find(_ name: String, _ namespace: String) async throws(APIStatus) -> JSONValue? {
    if let known = try await reader.object(
      .serviceAccounts, namespace: namespace, name: name, isNewest: false)
    {
      return known
    }
    for attempt in 0..<(name == "default" ? 10 : 1) {
      if attempt > 0, pause > .zero {
        do { try await Task.sleep(for: pause) } catch { return nil }
      }
      let found = try await reader.object(.serviceAccounts, namespace: namespace, name: name, isNewest: true)
      if let found { return found }
    }
    return nil
  }
}
