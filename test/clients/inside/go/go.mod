module example.org/inside

go 1.27
