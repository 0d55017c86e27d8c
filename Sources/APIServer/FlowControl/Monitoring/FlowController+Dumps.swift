internal import Host
internal import KubeAccess
internal import KubeObject
internal import MetricTypes
internal import NIOConcurrencyHelpers

/// The pages under `/debug/api_priority_and_fairness/`, with kube-apiserver's columns.
extension FlowController {
  /// Returns nil for an unknown page.
  package func dump(_ page: String, includesDetails: Bool) -> String? {
    switch page {
    case "dump_priority_levels":
      return Self.table(
        """
        PriorityLevelName ActiveQueues IsIdle IsQuiescing WaitingRequests ExecutingRequests DispatchedRequests \
        RejectedRequests TimedoutRequests CancelledRequests
        """, sortedLevels.map(Self.levelRow))
    case "dump_queues":
      return Self.table(
        """
        PriorityLevelName Index PendingRequests ExecutingRequests SeatsInUse NextDispatchR InitialSeatsSum \
        MaxSeatsSum TotalWorkSum
        """, sortedLevels.flatMap { Self.queueRows($0.level) })
    case "dump_requests":
      let details = " UserName Verb APIPath Namespace Name APIVersion Resource SubResource"
      return Self.table(
        """
        PriorityLevelName FlowSchemaName QueueIndex RequestIndexInQueue FlowDistingsher ArriveTime InitialSeats \
        FinalSeats AdditionalLatency StartTime\(includesDetails ? details : "")
        """, sortedLevels.flatMap { Self.requestRows($0.level) })
    default: return nil
    }
  }

  private static func levelRow(_ level: Level) -> [String] {
    let queues = level.level.state.withLockedValue { $0.queues }
    func total(_ count: (FlowMetrics.Counts) -> Int) -> String {
      String(level.metrics.values.reduce(0) { $0 + count($1.total) })
    }
    return [
      level.level.name, "\(queues.queues.values.count { !$0.waiting.isEmpty })", "\(queues.isIdle)",
      "\(level.isQuiescing)", "\(queues.waiting)", "\(queues.executing)", total(\.dispatched),
      total { $0.rejections[.concurrencyLimit, default: 0] + $0.rejections[.queueFull, default: 0] },
      total { $0.rejections[.timeOut, default: 0] }, total { $0.rejections[.cancelled, default: 0] },
    ]
  }

  /// Empty queues are left out: a level may have millions.
  private static func queueRows(_ level: PriorityLevel) -> [[String]] {
    level.state.withLockedValue { $0.queues.queues }.sorted { $0.key < $1.key }.map { index, queue in
      let work = Double(queue.waitingSeats) * QueueSet.guessedSeconds
      return [
        level.name, "\(index)", "\(queue.waiting.count)", "\(queue.executing)", "\(queue.seatsInUse)",
        "\(queue.virtualStart)ss", "\(queue.waitingSeats)", "\(queue.waitingSeats)", "\(work)ss",
      ]
    }
  }

  private static func requestRows(_ level: PriorityLevel) -> [[String]] {
    let (queues, entries) = level.state.withLockedValue { ($0.queues.queues, $0.entries) }
    let boot = Double(Clocks.realtimeNanoseconds()) / 1e9 - Clocks.monotonicSeconds()
    func time(_ uptime: Double?) -> String {
      guard let uptime else { return "0001-01-01T00:00:00Z" }
      let microseconds = Int64((boot + uptime) * 1e6)
      return Timestamp(seconds: microseconds / 1_000_000, nanoseconds: Int(microseconds % 1_000_000) * 1000)
        .microText
    }
    return entries.sorted { $0.key < $1.key }.map { id, entry in
      let (request, asked) = (entry.request, entry.attributes)
      let position = request.queue.flatMap { queues[$0]?.waiting.firstIndex { $0.id == id } }
      return [
        level.name, entry.flow.schema.name, "\(request.queue ?? -1)", "\(position ?? -1)",
        entry.flow.schema.distinguisher(of: asked), time(entry.arrived), "\(request.seats)", "0", "0s",
        time(request.started), asked.user.name, asked.verb, asked.path, asked.namespace, asked.name,
        asked.group.isEmpty ? asked.version : "\(asked.group)/\(asked.version)", asked.resource,
        asked.subresource,
      ]
    }
  }

  /// Cells beyond the titles are left out.
  private static func table(_ titles: String, _ rows: [[String]]) -> String {
    let titles = titles.split(separator: " ").map(String.init)
    // Names and paths are the clients' text, which must not begin a line or widen every row.
    let rows = ([titles] + rows).map { row in
      row.map { String(decoding: $0.utf8.prefix(256).map { $0 < 0x20 ? 0x20 : $0 }, as: UTF8.self) }
    }
    let widths = titles.indices.map { column in rows.map { $0[column].utf8.count }.max() ?? 0 }
    var text = ""
    for row in rows {
      for (cell, width) in zip(row, widths.dropLast()) {
        text += cell + "," + String(repeating: " ", count: width - cell.utf8.count + 1)
      }
      text += row[titles.count - 1] + "\n"
    }
    return text
  }
}
