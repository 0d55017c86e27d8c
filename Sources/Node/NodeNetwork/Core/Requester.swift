internal import ControllerRuntime

/// The parts of `NodeNetworkAgent` that send requests. Each numbers its own from 0, and the host sees unique IDs.
enum Requester: Int, CaseIterable {
  case agent, neighbors, witness

  /// Gives this part's requests the IDs for the host.
  func tag(_ outputs: [ComponentOutput]) -> [ComponentOutput] {
    outputs.map { output in
      guard case .send(let id, let request, let account) = output else { return output }
      return .send(RequestID(id.rawValue * Self.allCases.count + rawValue), request, serviceAccount: account)
    }
  }

  /// The part that has sent a request, and its own ID for it.
  static func origin(of id: RequestID) -> (Requester, RequestID) {
    (allCases[id.rawValue % allCases.count], RequestID(id.rawValue / allCases.count))
  }
}
