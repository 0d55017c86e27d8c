package import Reporting

/// A table for 80 columns. The columns that do not fit go into another table below, which repeats the first.
package struct NarrowTable {
  private let columns: [(heading: String, alignment: Table.Alignment)]
  private var rows: [[String]] = []

  package init(_ columns: [(heading: String, alignment: Table.Alignment)]) { self.columns = columns }

  package mutating func add(_ row: [String]) { rows.append(row) }

  package func text() -> String {
    var parts = [[0]]
    for column in columns.indices.dropFirst() {
      let last = parts[parts.count - 1]
      let fits = text(of: last + [column]).split(separator: "\n").allSatisfy { $0.count <= 80 }
      if fits || last.count == 1 { parts[parts.count - 1].append(column) } else { parts.append([0, column]) }
    }
    return parts.map(text(of:)).joined(separator: "\n\n")
  }

  private func text(of part: [Int]) -> String {
    var table = Table(part.map { columns[$0] })
    for row in rows { table.add(part.map { row[$0] }) }
    return table.text()
  }
}
