module nodes

go 1.22
