internal import Raft
internal import WriteAheadLog

/// The term, vote and entries that a log would keep if the power failed now.
///
/// It is decoded from the bytes that the disk has synced, so it does not depend on what the member believes.
struct DurableLog {
  private(set) var hardState: HardState
  /// Entries up to here are in a checkpoint.
  private var cut: LogIndex
  private(set) var lastIndex: LogIndex
  private var terms: [TermRun]

  init(_ recovered: RecoveredLog) {
    (hardState, terms) = (recovered.hardState, recovered.terms)
    (cut, lastIndex) = (recovered.cut.index, recovered.last.index)
  }

  func holds(_ position: LogPosition) -> Bool {
    guard position.index > cut else { return true }
    return position.index <= lastIndex
      && terms.last { $0.firstIndex <= position.index }?.term == position.term
  }

  /// Takes in one synced write to the segment with this nonce, and returns the entries in it.
  mutating func add(_ write: UnsafeRawBufferPointer, nonce: UInt64) -> [Entry] {
    guard let header = BatchHeader(write, nonce: nonce), header.kind == .records else { return [] }
    let body = UnsafeRawBufferPointer(rebasing: write[BatchHeader.encodedBytes...].prefix(header.length))
    guard header.covers(body) else { return [] }
    var entries: [Entry] = []
    var cursor = RecordCursor(body)
    while let record = try? cursor.next() {
      switch record {
      case .hardState(let state): hardState = state
      case .entry(let position, let kind, let range):
        append(position)
        let payload = [UInt8](UnsafeRawBufferPointer(rebasing: body[range]))
        entries.append(Entry(index: position.index, term: position.term, kind: kind, payload: payload))
      case .cut(let position): cut = max(cut, position.index)
      case .reset(let position): (cut, lastIndex, terms) = (position.index, position.index, [])
      case .commit: break
      }
    }
    return entries
  }

  private mutating func append(_ position: LogPosition) {
    while let run = terms.last, run.firstIndex >= position.index { terms.removeLast() }
    if terms.last?.term != position.term {
      terms.append(TermRun(firstIndex: position.index, term: position.term))
    }
    lastIndex = position.index
  }
}
