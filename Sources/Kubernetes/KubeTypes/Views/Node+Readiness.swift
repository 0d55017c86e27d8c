extension Node {
  package var readyCondition: NodeCondition? { status.conditions.first { $0.type == "Ready" } }
  package var isReady: Bool { status.conditions.contains { $0.type == "Ready" && $0.status == .true } }
}
