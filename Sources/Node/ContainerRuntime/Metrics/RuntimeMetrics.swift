internal import Kubelet
internal import MetricTypes
internal import Synchronization

/// The series about the container runtime and cgroups, with upstream's names, labels and buckets.
final class RuntimeMetrics: Sendable {
  private struct State {
    var operations = CounterFamily("kubelet_runtime_operations_total", "Calls of the container runtime.")
    var errors = CounterFamily(
      "kubelet_runtime_operations_errors_total", "Calls of the container runtime that have failed.")
    var durations = DurationFamily(
      "kubelet_runtime_operations_duration_seconds", "Duration of calls of the container runtime.",
      bounds: Array(sequence(first: 0.005) { $0 * 2.5 }.prefix(14)))
    var cgroups = DurationFamily("kubelet_cgroup_manager_duration_seconds", "Duration of changes to cgroups.")
    var relists = DurationFamily(
      "kubelet_pleg_relist_duration_seconds",
      "Time to list the runtime's pods and read those that have changed.")
    var intervals = DurationFamily(
      "kubelet_pleg_relist_interval_seconds", "Time from one list of the runtime's pods to the next.")
    var userNamespaces = CounterFamily(
      "kubelet_started_user_namespaced_pods_total", "Attempts to start a sandbox with a user namespace.")
    var userNamespaceErrors = CounterFamily(
      "kubelet_started_user_namespaced_pods_errors_total",
      "Failures to start a sandbox with a user namespace, or one of its containers.")
    var lastRelist: ContinuousClock.Instant?
  }

  /// By method of CRI.
  private static let labels = [
    "Version": "version", "Status": "status", "RuntimeConfig": "runtime_config",
    "UpdateRuntimeConfig": "update_runtime_config",
    "RunPodSandbox": "run_podsandbox", "StopPodSandbox": "stop_podsandbox",
    "RemovePodSandbox": "remove_podsandbox",
    "PodSandboxStatus": "podsandbox_status", "ListPodSandbox": "list_podsandbox",
    "CreateContainer": "create_container", "StartContainer": "start_container",
    "StopContainer": "stop_container",
    "RemoveContainer": "remove_container", "ContainerStatus": "container_status",
    "ListContainers": "list_containers",
    "UpdateContainerResources": "update_container", "ReopenContainerLog": "reopen_container_log",
    "ListContainerStats": "list_container_stats", "ExecSync": "exec_sync", "Exec": "exec", "Attach": "attach",
    "PortForward": "port_forward", "ImageStatus": "image_status", "ListImages": "list_images",
    "PullImage": "pull_image", "RemoveImage": "remove_image", "ImageFsInfo": "image_fs_info",
  ].mapValues { "operation_type=\"\($0)\"" }

  private let state = Mutex(State())

  func recordCall(_ method: String, _ duration: Duration, hasFailed: Bool) {
    guard let labels = Self.labels[method] else { return }
    state.withLock {
      $0.operations.add(labels)
      $0.durations.record(duration, labels)
      if hasFailed { $0.errors.add(labels) }
    }
  }

  /// Counts a call for a pod that has a user namespace.
  func recordUserNamespaced(_ operation: RuntimeCall.Operation, hasFailed: Bool) {
    state.withLock {
      switch operation {
      case .runSandbox: $0.userNamespaces.add("")
      case .createContainer, .startContainer: break
      default: return
      }
      if hasFailed { $0.userNamespaceErrors.add("") }
    }
  }

  func recordCgroupChange(_ operation: String, since start: ContinuousClock.Instant) {
    state.withLock { $0.cgroups.record(.now - start, "operation_type=\"\(operation)\"") }
  }

  func recordRelist(since start: ContinuousClock.Instant) {
    state.withLock {
      $0.relists.record(.now - start)
      // Without an event stream two loops list, and the one that began first may end last.
      guard start >= $0.lastRelist ?? start else { return }
      if let last = $0.lastRelist { $0.intervals.record(start - last) }
      $0.lastRelist = start
    }
  }

  func write(into text: inout MetricText) {
    let state = state.withLock { $0 }
    for family in [state.operations, state.errors, state.userNamespaces, state.userNamespaceErrors] {
      family.write(into: &text)
    }
    for family in [state.durations, state.cgroups, state.relists, state.intervals] {
      family.write(into: &text)
    }
  }
}
