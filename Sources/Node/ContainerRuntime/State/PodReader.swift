internal import CRI
internal import HTTP2
internal import KubeObject
internal import Kubelet
internal import PodEnvironment

/// Reads one pod from the runtime. It asks for the status only of what has changed since the record before.
struct PodReader: Sendable {
  let client: CRIClient
  let environment: PodEnvironment
  let runtimeName: String

  func read(podUID: String, after old: PodRecord) async throws -> PodRecord {
    let labels = [RuntimeLabels.podUID: podUID]
    async let listedContainers = client.listContainers(labels: labels)
    var record = old
    record.addresses = []
    record.sandboxes = try await client.listSandboxes(labels: labels).sorted {
      ($0.metadata.attempt, $0.createdAt, $0.id) < ($1.metadata.attempt, $1.createdAt, $1.id)
    }
    if let newest = record.sandboxes.last {
      // A sandbox whose process has died keeps its addresses until it is stopped, which no list shows.
      let isKnown = newest == old.sandboxes.last && (newest.state == .ready || old.addresses.isEmpty)
      record.addresses = isKnown ? old.addresses : try await addresses(of: newest)
    }
    let containers = try await listedContainers.sorted {
      ($0.metadata.name, $0.metadata.attempt, $0.id) < ($1.metadata.name, $1.metadata.attempt, $1.id)
    }
    var read: [ContainerRecord] = []
    for listed in containers {
      if let known = old.container(listed.id), known.state == listed.state {
        read.append(known)
      } else if let status = try await client.containerStatusIfPresent(listed.id) {
        let message = await terminationMessage(status, podUID: podUID)
        read.append(
          ContainerRecord(
            status, sandboxID: listed.sandboxID, runtime: runtimeName, terminationMessage: message))
      }
    }
    let isUnchanged = read.elementsEqual(old.containers) { $0.id == $1.id && $0.state == $1.state }
    if !isUnchanged { record.containers = read }
    return record
  }

  private func addresses(of sandbox: CRISandbox) async throws -> [IPAddress] {
    do {
      let network = try await client.sandboxStatus(sandbox.id).network
      return ([network.ip] + network.additionalIps.map(\.ip)).compactMap { IPAddress($0) }
    } catch {
      // A dead sandbox whose network namespace is damaged must not hide the rest of the pod.
      guard error.code == .notFound || (sandbox.state != .ready && error.code == .unknown) else {
        throw error
      }
      return []
    }
  }

  private func terminationMessage(_ status: CRIContainerStatus, podUID: String) async -> String {
    guard status.state == .exited else { return "" }
    let written = await environment.terminationMessage(
      podUID: podUID, container: status.metadata.name, attempt: Int(status.metadata.attempt))
    guard written.isEmpty, status.exitCode != 0,
      status.annotations[RuntimeLabels.terminationMessagePolicy] == "FallbackToLogsOnError"
    else { return written }
    return (try? await Files.work { LogExcerpt.read(status.logPath) }) ?? ""
  }
}

extension CRIClient {
  func containerStatusIfPresent(_ id: String) async throws(GRPCStatus) -> CRIContainerStatus? {
    do {
      return try await containerStatus(id)
    } catch {
      guard error.code == .notFound else { throw error }
      return nil
    }
  }
}
