/// Reads an `APIHistory` from lines of JSON. The first line tells it from a history of the store.
///
///     {"t":"api","rev":START}
///     {"t":"op","id":N,"invoked":NS,"returned":NS,"verb":VERB,"name":S,"value":S,"if":REV,"stale":BOOL,OUTCOME}
///     {"t":"watch","id":N,"after":REV,"events":[{"at":NS,"type":TYPE,"object":OBJECT}]}
///
///     VERB     "create", "update", "patch", "delete", "get" or "list"
///     OUTCOME  "object":OBJECT, "deleted":UID, "pages":[{"rev":REV,"items":[OBJECT]}] with "complete":BOOL,
///              "failed":"NotFound", "AlreadyExists", "Conflict" or "Other", or nothing if it is unknown
///     TYPE     "ADDED", "MODIFIED", "DELETED" or "BOOKMARK"
///     OBJECT   {"name":S,"uid":S,"rev":REV,"value":S,"previous":S}
///
/// `if` is a precondition, and `stale` marks a read that named a resourceVersion. Empty strings, false and
/// what a verb does not have may be left out.
package enum APIHistoryReader {
  /// Returns nil if the first line is not that of an API history.
  package static func read(_ bytes: [UInt8]) throws(HistoryError) -> APIHistory? {
    guard let first = try? Members(JSONReader.read(Array(bytes.prefix { $0 != 0x0A }))),
      (try? first.text("t")) == "api"
    else { return nil }
    var history = APIHistory(start: 0)
    for (index, line) in bytes.split(separator: 0x0A, omittingEmptySubsequences: false).enumerated()
    where line.contains(where: { $0 > 0x20 }) {
      do throws(JSONError) {
        let members = try Members(try JSONReader.read(Array(line)))
        switch try members.text("t") {
        case "api" where index == 0: history.start = try members.number("rev")
        case "op": history.operations.append(try operation(members))
        case "watch": history.watches.append(try watch(members))
        case let other: throw members.error("unknown line type: \(other)")
        }
      } catch {
        throw HistoryError(
          line: index + 1, message: "\(error.message) (at byte \(error.offset))", format: "APIHistoryReader")
      }
    }
    return history
  }

  private static func operation(_ members: Members) throws(JSONError) -> APIHistory.Operation {
    let operation = APIHistory.Operation(
      id: try members.number("id"), invoked: try members.number("invoked"),
      returned: try members.number("returned"), try request(members), try outcome(members))
    guard operation.invoked <= operation.returned else { throw members.error("returned is before invoked") }
    switch (operation.request, operation.outcome) {
    case (_, .failed), (_, .unknown), (.delete, .deleted), (.list, .pages): return operation
    case (.create, .object), (.update, .object), (.patch, .object), (.get, .object): return operation
    default: throw members.error("the outcome does not fit the verb")
    }
  }

  private static func request(_ members: Members) throws(JSONError) -> APIHistory.Request {
    let (name, value) = (try members.text("name"), try members.text("value"))
    let isConsistent = try !members.flag("stale")
    switch try members.text("verb") {
    case "create": return .create(name, value: value)
    case "update": return .update(name, value: value, ifRevision: try members.number("if"))
    case "patch": return .patch(name, value: value)
    case "delete": return .delete(name, ifRevision: members.has("if") ? try members.number("if") : nil)
    case "get": return .get(name, isConsistent: isConsistent)
    case "list": return .list(isConsistent: isConsistent)
    case let other: throw members.error("unknown verb: \(other)")
    }
  }

  private static func outcome(_ members: Members) throws(JSONError) -> APIHistory.Outcome {
    if members.has("object") { return .object(try object(try members.members("object"))) }
    if members.has("deleted") { return .deleted(uid: try members.text("deleted")) }
    if members.has("pages") {
      return .pages(try members.list("pages", page), isComplete: try members.flag("complete"))
    }
    guard members.has("failed") else { return .unknown }
    let reason = try members.text("failed")
    guard let failure = APIHistory.Failure(rawValue: reason) else {
      throw members.error("unknown failure: \(reason)")
    }
    return .failed(failure)
  }

  private static func page(_ value: JSON) throws(JSONError) -> APIHistory.Page {
    let members = try Members(value)
    let objects = try members.list("items") { (item) throws(JSONError) in try object(try Members(item)) }
    return APIHistory.Page(revision: try members.number("rev"), objects: objects)
  }

  private static func watch(_ members: Members) throws(JSONError) -> APIHistory.Watch {
    APIHistory.Watch(
      id: try members.number("id"), after: try members.number("after"),
      events: try members.list("events", event))
  }

  private static func event(_ value: JSON) throws(JSONError) -> APIHistory.Event {
    let members = try Members(value)
    let type = try members.text("type")
    guard let kind = APIHistory.Event.Kind(rawValue: type) else {
      throw members.error("unknown event type: \(type)")
    }
    return APIHistory.Event(
      received: try members.number("at"), kind, try object(try members.members("object")))
  }

  private static func object(_ members: Members) throws(JSONError) -> APIHistory.Object {
    APIHistory.Object(
      name: try members.text("name"), uid: try members.text("uid"), revision: try members.number("rev"),
      value: try members.text("value"), previous: try members.text("previous"))
  }
}
