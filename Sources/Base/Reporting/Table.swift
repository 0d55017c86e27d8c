/// Rows under headings, in columns as wide as their widest cell.
package struct Table {
  package enum Alignment {
    case left, right
  }

  private var columns: [(heading: String, alignment: Alignment)]
  private var rows: [[String]] = []

  package init(_ columns: [(heading: String, alignment: Alignment)]) {
    self.columns = columns
  }

  package mutating func add(_ row: [String]) {
    precondition(row.count == columns.count, "a row has a cell for each column")
    rows.append(row)
  }

  package func text() -> String {
    let widths = columns.indices.map { column in
      ([columns[column].heading] + rows.map { $0[column] }).map(\.count).max() ?? 0
    }
    return ([columns.map(\.heading)] + rows).map { row in
      var line = columns.indices.map { column in
        Text.padded(row[column], widths[column], columns[column].alignment)
      }.joined(separator: "  ")
      while line.last == " " { line.removeLast() }
      return line
    }.joined(separator: "\n")
  }
}
