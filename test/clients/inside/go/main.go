// Formats its own source, and so runs the same thousands of lines in every build.
package main

import (
	_ "embed"
	"go/format"
	"os"
	"text/template"
)

//go:embed main.go
var source []byte

func main() {
	text, err := format.Source(source)
	if err != nil {
		panic(err)
	}
	page := template.Must(template.New("").Parse(`{{range $i, $b := .}}{{if lt $i 9}}{{printf "%c" $b}}{{end}}{{end}}`))
	if err := page.Execute(os.Stdout, text); err != nil {
		panic(err)
	}
}
