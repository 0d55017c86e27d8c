import Supervision
import Testing

struct ProcessNameTests {
  @Test func `upstream's name selects the subcommand, whether or not that follows`() {
    #expect(ProcessName.arguments(in: ["/usr/bin/kube-apiserver", "--v=2"]) == ["apiserver", "--v=2"])
    #expect(ProcessName.arguments(in: ["kube-proxy", "proxy", "--v=2"]) == ["proxy", "--v=2"])
    #expect(ProcessName.arguments(in: ["tern", "proxy"]) == nil && ProcessName.arguments(in: []) == nil)
  }
}
