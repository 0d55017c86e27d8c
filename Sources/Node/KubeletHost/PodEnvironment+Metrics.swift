internal import MetricTypes
internal import PodEnvironment

extension PodEnvironment {
  nonisolated func writeMetrics(into text: inout MetricText) async {
    let (name, states) = ("kubelet_podcertificate_states", await certificateStates())
    guard !states.isEmpty else { return }
    text.family(name, .gauge, "The podCertificate sources of this node's pods, by signer and state.")
    for (signer, counts) in states.sorted(by: { $0.key < $1.key }) {
      for (state, count) in counts.sorted(by: <) {
        text.sample(name, "signer_name=\"\(MetricText.escaped(signer))\",state=\"\(state)\"", Double(count))
      }
    }
  }
}
