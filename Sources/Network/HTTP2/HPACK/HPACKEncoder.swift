/// Encodes header blocks in the order of their going.
struct HPACKEncoder {
  enum Indexing {
    /// Kept in the table: later blocks name it by an index.
    case insert
    case none
    /// No proxy may index it either (RFC 7541 §7.1.3): secrets.
    case never
  }

  private(set) var table: DynamicTable
  /// Sizes to tell the peer of in the next block: the smallest since the last, and the current (§4.2).
  private var pendingUpdate: (smallest: Int, current: Int)?

  init(tableLimit: Int = 4096) {
    table = DynamicTable(limit: tableLimit)
  }

  var generation: UInt64 { table.generation }
  var mustSayTableSize: Bool { pendingUpdate != nil }

  /// The peer's SETTINGS_HEADER_TABLE_SIZE; never more than 4 KiB of it is used.
  mutating func setTableLimit(_ limit: Int) {
    let limit = min(limit, 4096)
    guard limit != table.limit else { return }
    pendingUpdate = (min(pendingUpdate?.smallest ?? limit, limit), limit)
    table.resize(to: limit)
  }

  /// To be called before the first field of each block.
  mutating func beginBlock(into output: inout [UInt8]) {
    guard let update = pendingUpdate else { return }
    pendingUpdate = nil
    if update.smallest < update.current {
      Self.integer(update.smallest, prefix: 5, flags: 0x20, into: &output)
    }
    Self.integer(update.current, prefix: 5, flags: 0x20, into: &output)
  }

  mutating func encode(_ field: HeaderField, _ indexing: Indexing, into output: inout [UInt8]) {
    let inStatic = Self.findStatic(field)
    // The dynamic table is searched entry by entry, so only where it may give a shorter encoding.
    let isSettled = indexing == .insert ? inStatic.full != nil : inStatic.name != nil
    let inTable: (full: Int?, name: Int?) = isSettled ? (nil, nil) : table.find(field)
    if indexing != .never {
      if let index = inStatic.full ?? inTable.full.map({ $0 + staticTable.count + 1 }) {
        Self.integer(index, prefix: 7, flags: 0x80, into: &output)
        return
      }
    }
    let nameIndex = inStatic.name ?? inTable.name.map { $0 + staticTable.count + 1 } ?? 0
    switch indexing {
    case .insert: Self.integer(nameIndex, prefix: 6, flags: 0x40, into: &output)
    case .none: Self.integer(nameIndex, prefix: 4, flags: 0x00, into: &output)
    case .never: Self.integer(nameIndex, prefix: 4, flags: 0x10, into: &output)
    }
    if nameIndex == 0 { Self.string(field.name, into: &output) }
    // Paths and tokens are sent with every request, and coding them costs both sides more than it saves.
    Self.string(field.value, isPlain: indexing != .insert && field.value.utf8.count <= 4096, into: &output)
    if indexing == .insert { table.insert(field) }
  }

  private static func findStatic(_ field: HeaderField) -> (full: Int?, name: Int?) {
    let places = staticPlaces[bucket(of: field.name)]
    guard let range = places.first(where: { staticTable[$0.lowerBound - 1].name == field.name }) else {
      return (nil, nil)
    }
    for index in range where staticTable[index - 1].value == field.value {
      return (index, range.lowerBound)
    }
    return (nil, range.lowerBound)
  }

  /// RFC 7541 §5.1.
  static func integer(_ value: Int, prefix: Int, flags: UInt8, into output: inout [UInt8]) {
    precondition(value >= 0)
    let mask = (1 << prefix) - 1
    if value < mask {
      output.append(flags | UInt8(truncatingIfNeeded: value))
      return
    }
    output.append(flags | UInt8(truncatingIfNeeded: mask))
    var rest = value - mask
    while rest >= 0x80 {
      output.append(UInt8(truncatingIfNeeded: rest) | 0x80)
      rest >>= 7
    }
    output.append(UInt8(truncatingIfNeeded: rest))
  }

  /// Huffman where that is shorter, unless `isPlain`.
  static func string(_ text: String, isPlain: Bool = false, into output: inout [UInt8]) {
    var text = text
    text.withUTF8 { plain in
      let coded = isPlain ? plain.count : Huffman.encodedLength(of: plain)
      if coded < plain.count {
        integer(coded, prefix: 7, flags: 0x80, into: &output)
        Huffman.encode(plain, into: &output)
      } else {
        integer(plain.count, prefix: 7, flags: 0, into: &output)
        output.append(contentsOf: plain)
      }
    }
  }
}

/// The static table is fixed, so finding a name in it needs no keyed hash.
private func bucket(of name: String) -> Int { (name.utf8.count * 31 + Int(name.utf8.last ?? 0)) & 255 }

/// Where in the static table a name's entries are, by the name's bucket. The entries of a name lie together.
private let staticPlaces: [[ClosedRange<Int>]] = {
  var places = [[ClosedRange<Int>]](repeating: [], count: 256)
  var first = 1
  for index in 1...staticTable.count {
    let name = staticTable[index - 1].name
    guard index == staticTable.count || staticTable[index].name != name else { continue }
    places[bucket(of: name)].append(first...index)
    first = index + 1
  }
  return places
}()
