import KubeObject
import Logging

extension AddressElection.Event {
  func log(to logger: Logger) {
    switch self {
    case .holding(let claim):
      logger.notice("holding the address", metadata: ["cause": "\(claim.text)"])
    case .continuing(isProvisional: true):
      logger.warning("cannot reach the store; keeping the address while no other machine has it")
    case .continuing(isProvisional: false):
      logger.notice("the store confirms this machine as the holder")
    case .released(let loss):
      logger.notice("released the address", metadata: ["cause": "\(loss.text)"])
    case .standingBy(let holder):
      logger.info("standing by", metadata: ["holder": "\(holder.text)"])
    case .conflict:
      logger.error(
        """
        another machine has the address; if it is a master, let UDP to the port of --listen pass between the \
        masters, and otherwise choose an unused address
        """)
    }
  }
}

extension AddressElection.Claim {
  fileprivate var text: String {
    switch self {
    case .recorded: "the store names this machine"
    case .provisional: "the store is out of reach or refuses writes, and no other machine has the address"
    case .replacing(let holder?, .silent): "\(holder.text) is silent"
    case .replacing(let holder?, .unfit): "\(holder.text) lacks the store or a ready API server"
    case .replacing(let holder?, .leaving): "\(holder.text) is stopping"
    case .replacing: "it had no holder"
    }
  }
}

extension AddressElection.Loss {
  fileprivate var text: String {
    switch self {
    case .replaced(let holder): "the store names \(holder?.text ?? "no holder")"
    case .rival: "another machine has it, and the store does not confirm this one"
    case .expired: "neither the store nor a neighbor has responded in time"
    case .stopping: "this balancer is stopping"
    }
  }
}
