import ClusterControl
import HTTP

/// What a request asks for.
enum Route: Equatable {
  case file(name: String)
  case state(NodePage)
  case process(name: String, ProcessAction)
  case machine(name: String, MachineAction)
  case loseNode
  case load(LoadAction)

  init(method: String, path: String, query: String?) throws(Refusal) {
    let parts = path.split(separator: "/").map(String.init)
    if parts.count <= 1 {
      self = .file(name: parts.first ?? "index.html")
    } else if parts == ["api", "state"] {
      self = .state(try Self.nodePage(QueryItems(query, limit: 16)))
    } else if parts.count == 4, parts.starts(with: ["api", "processes"]),
      let action = ProcessAction(rawValue: parts[3])
    {
      self = .process(name: QueryItems.decoded(parts[2].utf8, plusIsSpace: false), action)
    } else if parts.count == 4, parts.starts(with: ["api", "machines"]),
      let action = MachineAction(rawValue: parts[3])
    {
      self = .machine(name: QueryItems.decoded(parts[2].utf8, plusIsSpace: false), action)
    } else if parts == ["api", "nodes", "lose"] {
      self = .loseNode
    } else if parts.count == 3, parts.starts(with: ["api", "load"]),
      let action = LoadAction(rawValue: parts[2])
    {
      self = .load(action)
    } else {
      throw Refusal(404, "There is no such path.")
    }
    guard method == self.method else { throw Refusal(405, "This path needs the method \(self.method).") }
  }

  private var method: String {
    switch self {
    case .file, .state: "GET"
    case .process, .machine, .loseNode, .load: "POST"
    }
  }

  private static func nodePage(_ items: QueryItems) throws(Refusal) -> NodePage {
    func number(_ name: String, default standard: Int) throws(Refusal) -> Int {
      guard let text = items[name] else { return standard }
      guard let value = Int32(text), value >= 0 else {
        throw Refusal(400, "The parameter \(name) must be a number from 0 to \(Int32.max).")
      }
      return Int(value)
    }
    return NodePage(
      filter: items["filter"] ?? "", offset: try number("offset", default: 0),
      limit: try number("limit", default: 24))
  }
}
