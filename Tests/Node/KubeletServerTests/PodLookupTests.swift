import KubeTypes
import Testing

@testable import KubeletServer

struct PodLookupTests {
  private func log(_ status: String, previous: Bool = false) throws -> String {
    let web = try makePod("{metadata: {name: web}, status: {initContainerStatuses: [{name: c, \(status)}]}}")
    do { return try web.logContainerID(named: "c", previous: previous) } catch { return error.message }
  }

  @Test(
    "given a container that has restarted, when a log is asked for, then it is that of the right instance")
  func instances() throws {
    let last = "lastState: {terminated: {containerID: 'containerd://old'}}"
    let running = "containerID: 'containerd://new', state: {running: {}}, \(last)"
    #expect(try log(running) == "new")
    #expect(try log(running, previous: true) == "old")
    #expect(try log("state: {terminated: {containerID: 'cri-o://new'}}, \(last)") == "new")
    #expect(try log("state: {terminated: {}}, \(last)") == "old")
    #expect(try log("state: {waiting: {reason: CrashLoopBackOff}}, \(last)") == "old")
  }

  @Test("given a container without a log, when it is asked for, then the message is upstream's")
  func messages() throws {
    let subject = #"container "c" in pod "web""#
    #expect(try log("state: {running: {}}", previous: true) == "previous terminated \(subject) not found")
    #expect(try log("state: {terminated: {}}") == "\(subject) is terminated")
    #expect(
      try log("state: {waiting: {reason: ErrImagePull}}")
        == "\(subject) is waiting to start: image can't be pulled")
    #expect(try log("state: {}") == "\(subject) is waiting to start - no logs yet")
  }
}
